using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Databases;

/// <summary>
/// SWAPDB: lists both databases on a draft, and renames their keys. The commit checks that the databases still hold the listed names. It
/// has the limits of a script (docs/adr/0073).
/// </summary>
/// <param name="server">The server of the client's engine.</param>
/// <param name="one">One database.</param>
/// <param name="other">The other database.</param>
/// <param name="maxKeys">The most keys in both together.</param>
internal sealed class SwapProgram(RespServer server, int one, int other, int maxKeys) : IKeyProgram
{
    private readonly ArrayBufferWriter<byte> _request = new();
    private readonly ArrayBufferWriter<byte> _reply = new();

    /// <inheritdoc/>
    public long Cost { get; private set; }

    /// <summary>The keys that the last run has listed.</summary>
    public SwapPlan Plan { get; } = new(one, other);

    /// <summary>Why the last run has given up; null if it has not.</summary>
    public byte[]? Error { get; private set; }

    /// <summary>The budget for one run.</summary>
    public ScriptBudget NewBudget(IKeyCopies copies) => new(server.ScriptHost.Limits, server.Clock, copies);

    /// <inheritdoc/>
    public void Run(IKeyCopies copies)
    {
        ScriptBudget budget = NewBudget(copies);
        _ = TryRun(copies, budget);
        Cost = budget.Cost;
    }

    /// <summary>Runs within a budget that it may share with scripts. False if it has failed, or if the run is discarded.</summary>
    public bool TryRun(IKeyCopies copies, ScriptBudget budget)
    {
        Plan.Clear();
        Error = null;
        copies.SetFullMemoryRule(FullMemoryRule.RefusesGrowth);
        try
        {
            Error = List(copies, budget, side: 0) ?? List(copies, budget, side: 1) ?? Rename(copies, budget);
        }
        catch (ScriptLimitException exceeded)
        {
            Error = Encoding.UTF8.GetBytes($"ERR not-applied: SWAPDB runs as a script, and {exceeded.Message}");
        }
        catch (RunDiscardedException)
        {
            return false;
        }

        if (Error is not null)
        {
            copies.GiveUp();
        }

        return Error is null;
    }

    // Database 0 has no prefix. Its keys lie around those of the other databases, which must neither count nor conflict.
    private static IEnumerable<(byte[] Start, byte[] End)> RangesOf(int database)
    {
        byte[] start = KeyDatabase.Prefix(database).ToArray();
        byte[] end = KeyRange.EndOfPrefix(start);
        IEnumerable<int> others = Enumerable.Range(1, database == 0 ? KeyDatabase.Count - 1 : 0);
        var byBytes = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        foreach (byte[] prefix in others.Select(static number => KeyDatabase.Prefix(number).ToArray()).Order(byBytes))
        {
            yield return (start, prefix);
            start = KeyRange.EndOfPrefix(prefix);
        }

        yield return (start, end);
    }

    private static byte[] ErrorOf(in Reply reply) => FaultText.Of(reply.Fault, Outcome.NotApplied, reply.Payload, isWrite: true);

    private byte[]? List(IKeyCopies copies, ScriptBudget budget, int side)
    {
        foreach ((byte[] start, byte[] end) in RangesOf(Plan.DatabaseOf(side)))
        {
            var listing = new Request { Operation = Operation.List, Flags = RequestFlags.KeysOnly, Key = start, Value = end };
            listing.Revision = new Revision((ulong)maxKeys);
            Reply reply = Send(copies, budget, listing);
            Plan.AddPage(side, reply.Fault == FaultCode.None ? reply.Payload : default);
            if (reply.Fault == FaultCode.ValueTooLarge || Plan.Count > maxKeys)
            {
                return Encoding.UTF8.GetBytes(SwapPlan.TooManyKeys(maxKeys));
            }

            if (reply.Fault != FaultCode.None)
            {
                return ErrorOf(reply);
            }
        }

        return null;
    }

    // One key at a time, because the run checks its memory only between requests.
    private byte[]? Rename(IKeyCopies copies, ScriptBudget budget)
    {
        var batch = new BatchBuilder();
        foreach ((byte[] from, byte[] to) in Plan.Renames())
        {
            batch.Reset();
            batch.Add(new Request { Operation = Operation.Rename, Key = from, Value = to });
            Reply reply = Send(copies, budget, batch.ToRequest(from, sequential: true));
            if (reply.Fault != FaultCode.None)
            {
                return ErrorOf(reply);
            }
        }

        return null;
    }

    // The reply is valid until the next request.
    private Reply Send(IKeyCopies copies, ScriptBudget budget, scoped in Request request)
    {
        _request.ResetWrittenCount();
        _reply.ResetWrittenCount();
        request.Write(_request);
        (long cost, long memoryBytes) = (copies.Cost, copies.MemoryBytes);
        copies.CarryOut(_request.WrittenSpan, _reply);
        if (copies.LacksKey)
        {
            throw new RunDiscardedException();
        }

        budget.ChargeCommand(_request.WrittenCount + _reply.WrittenCount, copies.Cost - cost, copies.MemoryBytes - memoryBytes);
        Invariant.Require(Reply.TryRead(_reply.WrittenSpan, out Reply reply, out _) == OperationStatus.Done, "copies reply immediately");
        return reply;
    }
}
