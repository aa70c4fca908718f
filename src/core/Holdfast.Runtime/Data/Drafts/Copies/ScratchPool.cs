namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>Keeps one empty keyspace for the next round, because creating one costs more than running a short script.</summary>
internal sealed class ScratchPool : IDisposable
{
    private const long MaxIdleMicros = 500_000;

    private ScratchSpace? _spare;
    private long _returnedMicros;

    /// <summary>An empty keyspace for a run at this time, in ms since the Unix epoch.</summary>
    public ScratchSpace Take(ScriptServices services, ulong nowMs)
    {
        if (_spare is { } spare && spare.IsAsNew(nowMs))
        {
            _spare = null;
            return spare;
        }

        Dispose();
        return new ScratchSpace(services);
    }

    /// <summary>Keeps or disposes a keyspace whose run has ended, and clears the reference to it.</summary>
    public void Return(ref ScratchSpace? scratch, long nowMicros)
    {
        if (_spare is null && scratch is not null && scratch.TryEmpty())
        {
            (_spare, _returnedMicros) = (scratch, nowMicros);
        }
        else
        {
            scratch?.Dispose();
        }

        scratch = null;
    }

    /// <summary>Frees the spare keyspace when no more scripts arrive.</summary>
    public void Tick(long nowMicros)
    {
        if (nowMicros - _returnedMicros > MaxIdleMicros)
        {
            Dispose();
        }
    }

    /// <summary>Frees the spare keyspace. The pool stays usable.</summary>
    public void Dispose()
    {
        _spare?.Dispose();
        _spare = null;
    }
}
