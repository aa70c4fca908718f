using Holdfast.Api;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// Identifies a write among the <see cref="EarlyRuns"/>. A slow step of a transaction is sent again under other ids, and those retries
/// share one run. Two different writes with equal keys only cost time, because a result is checked before it is used.
/// </summary>
internal readonly record struct RunKey(
    EngineSession? Session = null, ulong Id = 0, TransactionAge Age = default, int Bytes = 0, TransactionId Finished = default)
{
    public bool IsFinish => Finished != default;

    public static RunKey Of(EngineSession session, in Request write) => write.Operation switch
    {
        // Each attempt has its own transaction id, but all have the same age.
        Operation.Prepare => new(Age: StepRequest.BodyOf(write).Age, Bytes: write.Value.Length),
        Operation.Finish => new(Finished: StepRequest.BodyOf(write).Id),
        _ => new(session, write.Id),
    };
}
