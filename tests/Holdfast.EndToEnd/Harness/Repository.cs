using Holdfast.Workbench.Processes;

namespace Holdfast.EndToEnd.Harness;

/// <summary>Where the program under test is.</summary>
internal static class Repository
{
    /// <summary>The root of the sources.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The program from the build of these tests, in a folder with all its assemblies.</summary>
    public static string BuiltProgram { get; } = OutputOf("src/tools", "Holdfast.Cli", "holdfast.dll");

    /// <summary>The executable that test.sh published for the extended tier, or else <see cref="BuiltProgram"/>.</summary>
    public static string Program { get; } = Environment.GetEnvironmentVariable("HOLDFAST_TEST_PROGRAM") ?? BuiltProgram;

    /// <summary>The words that start <see cref="Program"/>.</summary>
    public static string[] Command { get; } = CommandOf(Program);

    /// <summary><see cref="Command"/> for a shell script.</summary>
    public static string ShellCommand { get; } = string.Join(' ', Command.Select(word => $"'{word}'"));

    /// <summary>The assembly of a project in bench/, from the same build.</summary>
    public static string BenchProgram(string project) => OutputOf("bench", project, $"{project}.dll");

    /// <summary>The words that start a program file.</summary>
    public static string[] CommandOf(string program)
    {
        var command = ProcessCommand.OfFile(program);
        return [command.Program, .. command.Arguments];
    }

    private static string OutputOf(string folder, string project, string file) =>
        Path.Combine(Root, folder, project, "bin", ConfigurationOf(AppContext.BaseDirectory), "net11.0", file);

    private static string FindRoot()
    {
        for (DirectoryInfo? folder = new(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "Holdfast.slnx")))
            {
                return folder.FullName;
            }
        }

        throw new InvalidOperationException($"no sources above {AppContext.BaseDirectory}");
    }

    private static string ConfigurationOf(string output) => new DirectoryInfo(output.TrimEnd('/')).Parent!.Name;
}
