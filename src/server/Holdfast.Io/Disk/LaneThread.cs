using System.Diagnostics;
using Holdfast.Primitives;

namespace Holdfast.Disk;

/// <summary>One lane of disk work: a queue, a thread, and the times that its work took.</summary>
internal sealed class LaneThread : IDisposable
{
    private const int Remembered = 1_024;

    /// <summary>A disk that hangs is not waited for: the thread ends with the process.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly object _gate = new();
    private readonly WorkQueue _queue;
    private readonly long[] _durations = new long[Remembered];
    private readonly long[] _endTimestamps = new long[Remembered];
    private readonly IDisk _disk;
    private readonly Action<DiskWork> _completed;
    private readonly Action<Exception> _fatal;
    private readonly Thread _thread;
    private long _count;
    private long _totalTicks;
    private long? _runningSince;

    public LaneThread(string name, IDisk disk, Action<DiskWork> completed, Action<Exception> fatal, long maxPollMicros, Action? started)
    {
        _queue = new WorkQueue(new IdlePolling(maxPollMicros), () => Thread.Yield());
        _disk = disk;
        _completed = completed;
        _fatal = fatal;
        _thread = new Thread(() => Run(started)) { Name = name, IsBackground = true };
        _thread.Start();
    }

    /// <summary>Whether the thread may poll for work before it sleeps. Any thread may set it.</summary>
    public bool MayPoll
    {
        get => _queue.MayPoll;
        set => _queue.MayPoll = value;
    }

    /// <summary>Receives the duration of each piece of work, on the lane's thread.</summary>
    public Action<TimeSpan>? Timed { get; set; }

    public void Submit(DiskWork work) => _queue.Add(work);

    public void Stop() => _queue.End();

    public void Dispose()
    {
        if (_thread.Join(Patience))
        {
            _queue.Dispose();
        }
    }

    public DiskLaneHealth Health(TimeSpan window)
    {
        lock (_gate)
        {
            TimeSpan running = _runningSince is { } since ? Stopwatch.GetElapsedTime(since) : TimeSpan.Zero;
            if (_count == 0)
            {
                return new DiskLaneHealth(default, default, default, running, 0, default, _queue.Count);
            }

            long[] sorted = _durations[..(int)Math.Min(_count, Remembered)];
            Array.Sort(sorted);
            return new DiskLaneHealth(
                new TimeSpan(_durations[(_count - 1) % Remembered]),
                new TimeSpan(sorted[(sorted.Length - 1) * 99 / 100]),
                FindLongest(window),
                running,
                _count,
                new TimeSpan(_totalTicks),
                _queue.Count);
        }
    }

    private TimeSpan FindLongest(TimeSpan window)
    {
        long now = Stopwatch.GetTimestamp();
        long longest = 0;
        for (int i = 0; i < Math.Min(_count, Remembered); i++)
        {
            if (Stopwatch.GetElapsedTime(_endTimestamps[i], now) < window)
            {
                longest = Math.Max(longest, _durations[i]);
            }
        }

        return new TimeSpan(longest);
    }

    private void Run(Action? started)
    {
        try
        {
            started?.Invoke();
            while (_queue.Take() is { } work)
            {
                Execute(work);
                _completed(work);
            }
        }
#pragma warning disable CA1031 // Whatever it is, it must reach the host, which stops the node: a lane that dies unseen is a hang.
        catch (Exception error)
#pragma warning restore CA1031
        {
            _fatal(error);
        }
    }

    private void Execute(DiskWork work)
    {
        lock (_gate)
        {
            _runningSince = Stopwatch.GetTimestamp();
        }

        try
        {
            work.Execute(_disk);
        }
        catch (DiskException failure)
        {
            work.Failure = failure;
        }
        finally
        {
            lock (_gate)
            {
                long now = Stopwatch.GetTimestamp();
                long ticks = Stopwatch.GetElapsedTime(_runningSince!.Value, now).Ticks;
                _endTimestamps[_count % Remembered] = now;
                _durations[_count++ % Remembered] = ticks;
                _totalTicks += ticks;
                Timed?.Invoke(new TimeSpan(ticks));
                _runningSince = null;
            }
        }
    }
}
