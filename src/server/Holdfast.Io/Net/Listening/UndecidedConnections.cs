using Holdfast.Net.Loop;

namespace Holdfast.Net.Listening;

/// <summary>Connections that have some time to show what they speak, the first to come first.</summary>
/// <param name="loop">The loop that they are on.</param>
/// <param name="patienceMicros">How long each has.</param>
/// <param name="isLate">Ends one whose time is over, or that must make room.</param>
internal sealed class UndecidedConnections(EventLoop loop, long patienceMicros, Action<SniffingConnection> isLate) : ILoopWork
{
    private readonly LinkedList<SniffingConnection> _waiting = new();
    private bool _isCheckDue;

    internal int Count => _waiting.Count;

    internal void Add(SniffingConnection connection)
    {
        connection.DeadlineMicros = loop.NowMicros + patienceMicros;
        _waiting.AddLast(connection.Place);
        ScheduleCheck();
    }

    internal void EndOldest() => isLate(_waiting.First!.Value);

    void ILoopWork.Execute()
    {
        _isCheckDue = false;
        while (_waiting.First is { } oldest && oldest.Value.DeadlineMicros <= loop.NowMicros)
        {
            isLate(oldest.Value);
        }

        ScheduleCheck();
    }

    private void ScheduleCheck()
    {
        if (!_isCheckDue && _waiting.First is { } oldest)
        {
            _isCheckDue = true;
            loop.Schedule(oldest.Value.DeadlineMicros, this);
        }
    }
}
