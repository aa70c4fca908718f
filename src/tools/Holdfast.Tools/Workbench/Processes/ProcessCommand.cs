using System.Diagnostics;
using Holdfast.Primitives;

namespace Holdfast.Workbench.Processes;

/// <summary>A program with its arguments.</summary>
public sealed record ProcessCommand(string Program, IReadOnlyList<string> Arguments)
{
    /// <summary>The working directory; null is that of this process.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>Whether a kill includes child processes, as it must for a wrapper such as a tracer. Finding them takes a while.</summary>
    public bool KillsChildren { get; init; }

    /// <summary>The command that starts a program file, which is either an executable or a .NET assembly.</summary>
    public static ProcessCommand OfFile(string path) => Path.GetExtension(path) == ".dll" ? new("dotnet", [path]) : new(path, []);

    /// <summary>The same command with more arguments.</summary>
    public ProcessCommand Append(params IEnumerable<string> arguments) => this with { Arguments = [.. Arguments, .. arguments] };

    /// <summary>Redirects all three streams, and drops the environment's server settings, except the back end.</summary>
    public ProcessStartInfo StartInfo()
    {
        var start = new ProcessStartInfo(Program, Arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = WorkingDirectory ?? string.Empty,
        };
        foreach (string variable in start.Environment.Keys.Where(IsServerSetting).ToArray())
        {
            start.Environment.Remove(variable);
        }

        return start;
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Program} {string.Join(' ', Arguments)}";

    // The end-to-end tests also start etcd.
    private static bool IsServerSetting(string variable) => variable != Backend.Variable
        && (variable.StartsWith("HOLDFAST_", StringComparison.Ordinal) || variable.StartsWith("ETCD_", StringComparison.Ordinal));
}
