using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using Holdfast.Net.Linux;
using Holdfast.Primitives;

namespace Holdfast.Net.Loop;

/// <summary>
/// One thread over a poller. An iteration waits for readiness, reads what is ready into handlers, runs posted work and due timers,
/// runs the task, writes what became output, each connection with one system call, and lets the task end. Nothing is allocated per read, write or
/// post once buffers have grown to the load. Unless said otherwise members are for the loop's thread, or, before it runs, for
/// the thread that builds it.
/// </summary>
public sealed partial class EventLoop : IDisposable
{
    private const int NotStarted = 0;
    private const int Starting = -1;
    private const int NeverRan = -2;

    // Bounds how long output waits for input that keeps coming.
    private const int MaxRounds = 4;

    // Further rounds of large reads would only delay the log write and the replies.
    private const long MaxRepeatedRoundMicros = 2_000;

    private const long MaxTimeLagMicros = 1_000;

    private readonly PostedWork _posted;
    private readonly TimerQueue _timers = new();
    private readonly IdlePolling _polling;
    private readonly ManualResetEventSlim _finished = new();
    private ILoopTask? _task;
    private ExceptionDispatchInfo? _failure;
    private long _taskDueMicros = long.MaxValue;

    /// <summary>The managed id of the thread that runs it, which is positive, or one of the constants.</summary>
    private int _thread = NotStarted;
    private volatile bool _isStopping;

    /// <summary>A loop that waits to be run.</summary>
    /// <exception cref="SocketException">The system has no descriptor left.</exception>
    public EventLoop(EventLoopOptions options)
    {
        Options = options;
        Chunks = new OutputChunkPool(options.IdleChunkBytes);
        LargeReads = new LargeReads(options.LargeReadBytes);
        _sharedInput = GC.AllocateUninitializedArray<byte>(SharedInputHeadroom + options.ReadBytes, pinned: true);
        Poller = Poller.Create();
        _posted = new PostedWork(Poller);
        _polling = new IdlePolling(options.MaxPollMicros);
        NowMicros = ReadClock();
    }

    /// <summary>The settings it was made with.</summary>
    public EventLoopOptions Options { get; }

    /// <summary>Monotonic time in microseconds, read when an iteration begins, and again before its task runs.</summary>
    public long NowMicros { get; private set; }

    /// <summary>The number of the current iteration.</summary>
    public long Iteration { get; private set; }

    /// <summary>Whether the caller is on the loop's thread. Any thread may ask.</summary>
    public bool IsLoopThread => Volatile.Read(ref _thread) == Environment.CurrentManagedThreadId;

    /// <summary>Whether it runs no more, for whatever reason. Any thread may ask.</summary>
    public bool HasEnded => _finished.IsSet;

    /// <summary>Sets what runs once an iteration.</summary>
    public void SetTask(ILoopTask task)
    {
        RequireOwnThread();
        _task = task;
    }

    /// <summary>
    /// Queues work for the loop's thread, in order, and wakes it if it sleeps. Any thread may call; never blocks. Work posted to a
    /// loop that has stopped never runs.
    /// </summary>
    public void Post(ILoopWork work) => _posted.Post(work);

    /// <summary>Runs work once <see cref="NowMicros"/> reaches a time. The loop keeps the work's memory until then.</summary>
    public void Schedule(long atMicros, ILoopWork work)
    {
        RequireOwnThread();
        _timers.Add(atMicros, work);
    }

    /// <summary>Ends the loop with a fatal error, before its task runs again and before any more output is written.</summary>
    public void Fail(Exception failure)
    {
        RequireOwnThread();
        _failure ??= ExceptionDispatchInfo.Capture(failure);
    }

    /// <summary>Runs the loop on the calling thread until <see cref="Stop"/>, then closes all connections. Only once.</summary>
    public void Run()
    {
        int previous = Interlocked.Exchange(ref _thread, Environment.CurrentManagedThreadId);
        Invariant.Require(previous is NotStarted or Starting, "a loop runs once");
        try
        {
            while (!_isStopping)
            {
                Iterate();
            }

            Poller.StopAll();
            TellClosed();
        }
        catch (Exception failure)
        {
            // The state is broken, so nobody is told anything but the host; descriptors must not outlive the loop, though.
            Options.Observer.OnFatal(failure);
            Poller.StopAll();
        }
        finally
        {
            _finished.Set();
        }
    }

    /// <summary>Runs the loop on a thread of its own.</summary>
    public void Start()
    {
        Invariant.Require(Interlocked.CompareExchange(ref _thread, Starting, NotStarted) == NotStarted, "a loop runs once");
        new Thread(Run) { Name = Options.ThreadName, IsBackground = true }.Start();
    }

    /// <summary>Asks the loop to stop after the current iteration. Any thread may call.</summary>
    public void Stop()
    {
        _isStopping = true;
        Poller.Wake();
    }

    /// <summary>Stops the loop, waits for its thread, and frees what it holds. Any thread but the loop's may call.</summary>
    public void Dispose()
    {
        Invariant.Require(!IsLoopThread || _finished.IsSet, "the loop's own thread can't wait for it to end");
        Stop();
        if (Interlocked.CompareExchange(ref _thread, NeverRan, NotStarted) == NotStarted)
        {
            Poller.StopAll();
            _finished.Set();
        }

        _finished.Wait();

        Poller.Dispose();
    }

    /// <summary>
    /// Runs work on the loop's thread and waits for it; on the calling thread when the loop does not run yet, or not any more.
    /// </summary>
    internal void Invoke(ILoopWork work)
    {
        if (IsLoopThread || Volatile.Read(ref _thread) == NotStarted)
        {
            work.Execute();
            return;
        }

        var awaited = new AwaitedWork(work);
        Post(awaited);
        WaitHandle.WaitAny([awaited.Done.WaitHandle, _finished.WaitHandle]);
        if (!awaited.Done.IsSet)
        {
            work.Execute();
        }
    }

    /// <summary>As <see cref="Schedule"/>, for work that can be canceled.</summary>
    internal TimerQueue.Timer StartTimer(long delayMicros, ILoopWork work)
    {
        RequireOwnThread();
        return _timers.AddCancelable(NowMicros + delayMicros, work);
    }

    internal void RequireOwnThread()
    {
        int thread = Volatile.Read(ref _thread);
        Invariant.Require(thread == NotStarted || thread == Environment.CurrentManagedThreadId, "the loop's own thread alone touches what is on it");
    }

    /// <summary>
    /// Called between taking an input and handling it. The input may have been sent after the last reading of the clock, for example
    /// while the process was paused, and its TTLs must not start before that.
    /// </summary>
    internal void RefreshTime()
    {
        long nowMicros = ReadClock();
        if (nowMicros - NowMicros >= MaxTimeLagMicros)
        {
            NowMicros = nowMicros;
            _task?.Begin(nowMicros);
        }
    }

    private static long ReadClock() => System.Diagnostics.Stopwatch.GetTimestamp() / (System.Diagnostics.Stopwatch.Frequency / 1_000_000);

    private void Iterate()
    {
        Iteration++;
        DispatchAll(Wait());
        LargeReads.Run();
        RedeliverResumed();
        _posted.Run(this);
        _timers.RunDue(NowMicros);
        _failure?.Throw();
        if (_task is not null)
        {
            NowMicros = ReadClock();
            _task.Run(NowMicros);
        }

        _failure?.Throw();
        FlushDirty();
        LetLeave();
        _failure?.Throw();
        _taskDueMicros = _task?.End() ?? long.MaxValue;
        TellClosed();
    }

    /// <summary>
    /// Where several sockets were ready, more often are by the time these are read: what they bring shares this iteration's log write,
    /// frames and replies. A lone one is not kept waiting for company.
    /// </summary>
    private void DispatchAll(int ready)
    {
        int round = 0;
        do
        {
            // What comes counts from when it came.
            NowMicros = ReadClock();
            _task?.Begin(NowMicros);
            CheckForStall(NowMicros);
            (long startMicros, long endMicros) = (NowMicros, NowMicros);
            for (int i = 0; i < ready; i++)
            {
                Poller.Dispatch(i);
                endMicros = ReadClock();
                CheckForStall(endMicros);
            }

            ready = ready > 1 && ++round < MaxRounds && endMicros - startMicros < MaxRepeatedRoundMicros ? Poller.Wait(0) : 0;
        }
        while (ready > 0);
    }

    private sealed class AwaitedWork(ILoopWork work) : ILoopWork
    {
        internal ManualResetEventSlim Done { get; } = new();

        public void Execute()
        {
            work.Execute();
            Done.Set();
        }
    }
}
