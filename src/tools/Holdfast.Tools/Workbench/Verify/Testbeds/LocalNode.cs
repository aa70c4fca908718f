using Holdfast.Workbench.Processes;

namespace Holdfast.Workbench.Verify.Testbeds;

/// <summary>A node of a <see cref="LocalCluster"/> that can be killed, restarted, paused and given disk faults.</summary>
/// <param name="processes">The cluster's processes.</param>
/// <param name="id">Its id.</param>
/// <param name="command">Starts it.</param>
/// <param name="diskFaultsFile">The file that its <c>--disk-faults</c> names.</param>
internal sealed class LocalNode(ProcessCluster processes, int id, ProcessCommand command, string diskFaultsFile)
{
    /// <summary>A node notices a change of its disk faults within this time.</summary>
    public static readonly TimeSpan DiskFaultDelay = TimeSpan.FromMilliseconds(100);

    private const int MaxAttempts = 1_000;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(10);

    private readonly SortedSet<string> _diskFaults = new(StringComparer.Ordinal);

    public int Id => id;

    /// <summary>Starts it, unless it is running.</summary>
    public async Task StartAsync()
    {
        if (processes[id] is not { HasExited: false })
        {
            await processes.RemoveAsync(id);
            processes.Start(id, command);
        }
    }

    public Task KillAsync() => processes.RemoveAsync(id);

    /// <summary>Suspends or resumes its process.</summary>
    public void Pause(bool isPaused)
    {
        if (processes[id] is { HasExited: false } process)
        {
            ProcessSignals.Pause(process.Id, isPaused);
        }
    }

    /// <summary>Turns a disk fault on or off. The fault is a line as <c>--disk-faults</c> reads it.</summary>
    public void SetDiskFault(string fault, bool isOn)
    {
        _ = isOn ? _diskFaults.Add(fault) : _diskFaults.Remove(fault);
        File.WriteAllLines(diskFaultsFile + ".new", _diskFaults);
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                File.Move(diskFaultsFile + ".new", diskFaultsFile, overwrite: true);
                return;
            }
            catch (UnauthorizedAccessException) when (attempt < MaxAttempts)
            {
                // Windows can't replace the file while the node reads it.
                Thread.Sleep(RetryInterval);
            }
        }
    }
}
