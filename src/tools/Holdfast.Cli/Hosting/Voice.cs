using Holdfast.Server;

namespace Holdfast.Cli.Hosting;

/// <summary>How failures are told: by the program, and by its shell, where commands stand without the program's name.</summary>
/// <param name="Speaker">What each line of failure begins with.</param>
/// <param name="Help">What lists the commands.</param>
/// <param name="HelpOn">What explains a command.</param>
internal sealed record Voice(string Speaker, string Help, Func<string, string> HelpOn)
{
    public static Voice OfProgram { get; } = new(
        "holdfast", $"{ProgramName.Typed} --help", command => $"{ProgramName.Typed} {command} --help");

    public static Voice OfShell { get; } = new("error", "help", command => $"help {command}");
}
