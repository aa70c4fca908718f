using System.Diagnostics;
using Holdfast.Primitives;

namespace Holdfast.Workbench.Verify.Faults;

/// <summary>The faults of an external cluster, which the user's command starts and ends.</summary>
/// <param name="command">A command for the shell, which gets the name of the fault, and <c>begin</c> or <c>end</c>.</param>
/// <param name="leadership">Hands leadership over.</param>
internal sealed class HookFaults(string? command, LeadershipTransfer leadership) : IFaults
{
    /// <inheritdoc/>
    public Fault Draw(string name, SeededRandom random) => name == LeadershipTransfer.FaultName
        ? leadership.HandOver(random)
        : new Fault($"{name} begins", $"{name} ends", () => RunAsync(name, "begin"), () => RunAsync(name, "end"));

    // With /s, cmd.exe removes the outer quotes and keeps all others.
    private ProcessStartInfo ShellCommand(string name, string moment) => OperatingSystem.IsWindows()
        ? new("cmd.exe", $"/d /s /c \"{command} \"{name}\" {moment}\"")
        : new("/bin/sh", ["-c", $"{command} \"$@\"", "sh", name, moment]);

    private async Task RunAsync(string name, string moment)
    {
        using Process process = Process.Start(ShellCommand(name, moment))!;
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new WorkbenchException($"--hook: '{command} {name} {moment}' exited with status {process.ExitCode}");
        }
    }
}
