using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Finds out which calls of a slow round wait for a locked key. The round reads a partition's keys together, so one lock blocks them all.
/// Here each needed key gets a read of its own.
/// </summary>
internal sealed class LockProbes
{
    private const int MaxKeys = 4_096;

    /// <summary>A key whose read takes longer is taken to be locked.</summary>
    private const long TimeoutMicros = 100_000;

    private readonly HashSet<byte[]> _free = new(BytesComparer.Instance);
    private readonly long _dueMicros;
    private readonly int _count;
    private bool _hasNewReplies;

    public LockProbes(ScriptServices services, List<ScriptCall> calls, long deadlineMicros)
    {
        _dueMicros = services.NowMicros + TimeoutMicros;
        foreach (byte[] key in calls.SelectMany(static call => call.NeededKeys).Distinct<byte[]>(BytesComparer.Instance).Take(MaxKeys))
        {
            _count++;
            services.Send(
                new Request { Operation = Operation.Deadline, Key = key },
                deadlineMicros,
                (in Reply reply) => _hasNewReplies |= reply.Fault == FaultCode.None && _free.Add(key));
        }
    }

    /// <summary>Whether some key was not found free.</summary>
    public bool HasLockedKey => _free.Count < _count;

    /// <summary>Whether the reads have had their time, and more keys were found free since the last call.</summary>
    public bool TakeResult(long nowMicros)
    {
        bool hasResult = _hasNewReplies && nowMicros >= _dueMicros;
        _hasNewReplies &= !hasResult;
        return hasResult;
    }

    /// <summary>Whether a call's keys were found free. If no key is locked, a call that waits for missed keys stays.</summary>
    public bool IsFree(ScriptCall call) => (HasLockedKey || !call.HasMissedKeys) && call.NeededKeys.All(_free.Contains);
}
