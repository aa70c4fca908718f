using Holdfast.Workbench.Processes;
using Holdfast.Workbench.Verify;

namespace Holdfast.Cli.Hosting;

/// <summary>Gives the verify driver what it needs from the command line's host.</summary>
internal static class VerifyHosts
{
    public static VerifyHost ForVerify(this CliHost host) =>
        new(host.Out, host.Clock, options => host.Connect(options).Client, ThisProgram());

    private static ProcessCommand ThisProgram()
    {
        string path = Environment.ProcessPath!;
        bool isHosted = Path.GetFileNameWithoutExtension(path) == "dotnet";
        return new ProcessCommand(path, isHosted ? [Path.Combine(AppContext.BaseDirectory, "holdfast.dll")] : []);
    }
}
