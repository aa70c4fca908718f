using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Net.Kestrel;

/// <summary>Lends the thread of a connection's loop to its brief calls. A call has one piece of work on its way at a time.</summary>
internal sealed class CallLoop(PolledStream socket, int engine) : ICallLoop, ILoopWork
{
    private readonly EventLoop _loop = socket.Loop;
    private Action? _work;

    public int Engine => engine;

    public bool IsCurrent => _loop.IsLoopThread;

    public bool TryStay(bool isBrief) => socket.WakesOnLoop = isBrief && _loop.IsLoopThread && socket.TryTakeTurn();

    public void ExpectBriefCall() => socket.WakesOnLoop = true;

    public void RunBeforeEngine(Action work)
    {
        _work = work;
        _loop.Post(this);
    }

    public void RunAfterOutput(Action work)
    {
        _work = work;
        _loop.PostAfterOutput(this);
    }

    void ILoopWork.Execute() => _work!();
}
