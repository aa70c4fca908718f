using Holdfast.Api;
using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Taking;

/// <summary>
/// Measures how much of the change histories is not backed up yet, so that the next step can run before they overflow. One task measures;
/// other members are thread-safe.
/// </summary>
internal sealed class HistoryGauge(ClusterCalls calls, TimeProvider clock)
{
    /// <summary>A step is due at this fraction of the histories. The rest is for the writes that arrive until it has read them.</summary>
    private const int Parts = 4;

    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private HistoryUse[] _last = [];
    private long[] _unread = [];

    /// <summary>Whether a step is due, because of one partition or of all together.</summary>
    public bool IsHigh
    {
        get
        {
            lock (_lock)
            {
                return _unread.Zip(_last).Any(static one => one.First > one.Second.MaxBytes / Parts)
                    || _unread.Sum() > _last.Sum(static use => (double)use.ShareBytes) / Parts;
            }
        }
    }

    /// <summary>Call it at the start of each step.</summary>
    public void Reset()
    {
        lock (_lock)
        {
            Array.Clear(_unread);
        }
    }

    /// <summary>Measures until it is cancelled.</summary>
    public async Task RunAsync(Func<bool> isPaused, CancellationToken cancellation)
    {
        while (true)
        {
            bool isBusy = false;
            try
            {
                isBusy = !isPaused() && Add([.. (await calls.ReadHistoryUseAsync(cancellation)).Select(static one => one.Use)]);
            }
            catch (BackupRefusedException)
            {
                // The next step makes the same requests, and reports it if the cluster still refuses.
            }

            await Task.Delay(isBusy ? BusyInterval : IdleInterval, clock, cancellation);
        }
    }

    /// <summary>Returns whether anything was written. A new leader has another count, which at worst causes one early step.</summary>
    private bool Add(HistoryUse[] now)
    {
        lock (_lock)
        {
            long[] added = [.. now.Select((use, i) => i < _last.Length ? Math.Max(0, use.AddedBytes - _last[i].AddedBytes) : 0)];
            (_last, _unread) = (now, [.. added.Select((bytes, i) => bytes + _unread.ElementAtOrDefault(i))]);
            return added.Any(static bytes => bytes > 0);
        }
    }
}
