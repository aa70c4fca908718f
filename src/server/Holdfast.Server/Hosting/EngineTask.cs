using System.Runtime.ExceptionServices;
using Holdfast.Buffers;
using Holdfast.Disk;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Primitives;
using Holdfast.Runtime;

namespace Holdfast.Server.Hosting;

/// <summary>Lends the loop's thread to the engine: ticks, then carries out what the iteration's inputs led to.</summary>
/// <param name="strangers">Is told of nodes with another secret.</param>
/// <param name="slices">Gets the loop's thread, and is on unless the load is heavy. Null leaves time slices as they are.</param>
/// <param name="budget">Is tightened while the heap is nearly full.</param>
internal sealed class EngineTask(Strangers strangers, ShortSlices? slices, BufferBudget budget) : ILoopTask, IFrameReceiver, IPeerObserver
{
    private IEngine? _engine;
    private DiskLanes? _lanes;
    private ExceptionDispatchInfo? _failure;
    private bool? _wasHeavilyLoaded;

    /// <inheritdoc/>
    public bool MayPoll => _engine is { IsLightlyLoaded: true };

    /// <summary>The engine, once it is made: its transport, which reports here, comes before it. And its lanes, where it has a log, whose thread polls when the loop may.</summary>
    public void Attach(IEngine engine, DiskLanes? lanes)
    {
        _engine = engine;
        _engine.View.FindOthers = strangers.Find;
        _lanes = lanes;
    }

    /// <summary>Ends the loop with a failure before the engine runs again. Called on the loop's thread.</summary>
    public void Fail(Exception failure) => _failure ??= ExceptionDispatchInfo.Capture(failure);

    /// <inheritdoc/>
    public void Begin(long nowMicros)
    {
        _engine?.SetTime(nowMicros);
        _engine?.SetWallClock(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
    }

    /// <inheritdoc/>
    public void Run(long nowMicros)
    {
        _failure?.Throw();

        // This dates the clock reports that have just arrived, and gives scripts a time after their arrival.
        Begin(nowMicros);
        _engine?.Tick(nowMicros);
        _engine?.Flush();
    }

    /// <inheritdoc/>
    public long End()
    {
        if (_engine is not { } engine)
        {
            return long.MaxValue;
        }

        engine.SubmitLog();
        if (_lanes is { } lanes)
        {
            lanes.MayPoll = engine.IsLightlyLoaded;
        }

        HeapGovernor.Check();
        budget.SetTight(HeapGovernor.IsTight);
        if (engine.IsHeavilyLoaded != _wasHeavilyLoaded)
        {
            SwitchSlices(engine.IsHeavilyLoaded);
        }

        return engine.HasWork ? 0 : engine.NextTickMicros;
    }

    /// <summary>
    /// Hands a frame in. What it makes fail is the node, not the connection that brought it: an engine that has left a frame half
    /// done, or has learned that it must not take part, gets no further one, and the loop ends before anything of it goes out.
    /// </summary>
    public PeerHandle? OnFrame(ReadOnlySpan<byte> frame)
    {
        try
        {
            return _failure is null ? _engine?.Receive(frame) : null;
        }
        catch (Exception failure) when (failure is not InvariantViolationException)
        {
            Fail(failure);
            return null;
        }
    }

    /// <inheritdoc/>
    public void OnEnd(PeerHandle peer, TransportLane lane) => _engine?.PeerEnded(peer, lane);

    /// <inheritdoc/>
    public void OnPeerConnected(PeerHandle peer, TransportLane lane) => _engine?.PeerConnected(peer, lane);

    /// <inheritdoc/>
    public void OnPeerDisconnected(PeerHandle peer, TransportLane lane) => _engine?.PeerDisconnected(peer, lane);

    /// <inheritdoc/>
    public void OnStranger(string address, RefusalReason reason) => strangers.Meet(address, reason);

    private void SwitchSlices(bool isHeavilyLoaded)
    {
        if (_wasHeavilyLoaded is null)
        {
            slices?.AddCallingThread();
        }

        _wasHeavilyLoaded = isHeavilyLoaded;
        slices?.Switch(isOn: !isHeavilyLoaded);
    }
}
