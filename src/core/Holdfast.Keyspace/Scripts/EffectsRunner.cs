using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>What a partition knows of a forwarded script.</summary>
public enum ReceiptState
{
    /// <summary>It has not taken effect.</summary>
    Missing,

    /// <summary>It has not taken effect, and it starts its session, so it needs a receipt even if it writes nothing.</summary>
    StartsSession,

    /// <summary>It has taken effect.</summary>
    Kept,

    /// <summary>Its session is gone, or is past it.</summary>
    Expired,

    /// <summary>It has not taken effect, and there may be no room for its receipt.</summary>
    NoRoom,
}

/// <summary>Applies the effects of scripts as an operation of a batch, and keeps their receipts (docs/adr/0073).</summary>
public sealed class EffectsRunner
{
    private readonly RecordStore _store;
    private readonly SessionTable _sessions;
    private readonly KeyReader _reader;
    private readonly OperationRunner _runner;
    private readonly SipHash13 _hasher;

    // The session table can't be undone, so receipts wait here until their command is known to stand.
    private readonly List<(SessionNumber Number, byte[] Reply)> _receipts = [];
    private readonly HashSet<(ulong Session, ulong Sequence)> _numbers = [];
    private long _receiptBytes;

    internal EffectsRunner(RecordStore store, SessionTable sessions, KeyReader reader, OperationRunner runner) =>
        (_store, _sessions, _reader, _runner, _hasher) = (store, sessions, reader, runner, store.Options.Hasher);

    /// <summary>Whether only this replica runs the effects. It must then free no closed results, because no undo restores them.</summary>
    internal bool IsLocalTrial { get; set; }

    /// <summary>What a name adds to <see cref="ScriptListing.Digest"/>.</summary>
    public ulong HashOf(ReadOnlySpan<byte> name) => _hasher.Hash(name);

    /// <summary>Looks a forwarded script up. The reply is valid until the next command.</summary>
    public ReceiptState FindReceipt(in SessionNumber number, out ReadOnlySpan<byte> reply)
    {
        SessionCall call = Find(number);
        ApplyResult kept = default;
        reply = call.IsKept && KeptResult.TryRead(call.Kept, ref kept, out _) ? kept.Payload : default;
        return call.IsKept ? ReceiptState.Kept
            : IsExpired(call) ? ReceiptState.Expired
            : !_sessions.HasRoom(2 * ScriptReceipt.MaxReplyBytes) ? ReceiptState.NoRoom
            : call.IsLive ? ReceiptState.Missing
            : ReceiptState.StartsSession;
    }

    /// <summary>Whether the effects of a stored command are well-formed.</summary>
    internal static CommandError Validate(ReadOnlySpan<byte> body)
    {
        if (!ScriptEffects.TryRead(body, out ScriptEffects effects))
        {
            return CommandError.OutOfRange;
        }

        for (var operations = new BatchOperations(effects.Operations); !operations.IsAtEnd;)
        {
            if (!operations.TryRead(out Command operation, out CommandError error))
            {
                return error;
            }

            if (operation.Kind is not (CommandKind.Check or CommandKind.Put or CommandKind.Delete or CommandKind.Expire or CommandKind.Call
                or CommandKind.Copy))
            {
                return CommandError.UnknownKind;
            }
        }

        return CommandError.None;
    }

    /// <summary>Applies the effects up to the first operation that fails. The caller then undoes its batch.</summary>
    /// <param name="body">The effects.</param>
    /// <param name="skipsChecks">Whether their transaction has flushed. Its trial has run the checks before that.</param>
    internal ApplyStatus Apply(ReadOnlySpan<byte> body, bool skipsChecks = false)
    {
        ScriptEffects effects = ScriptEffects.Read(body);
        if (!TryTakeReceipts(effects.Receipts) || !(_runner.IsPrepared || HasListedNames(effects.Listings)))
        {
            return ApplyStatus.ConditionFailed;
        }

        for (var operations = new BatchOperations(effects.Operations); !operations.IsAtEnd;)
        {
            operations.Read(out Command operation);
            if (skipsChecks && BatchRunner.IsCheck(operation))
            {
                continue;
            }

            ApplyResult result = default;
            _store.FreeShown();
            _store.LastUses.IgnoresResult = true;
            _runner.Apply(operation, ref result);
            _store.LastUses.IgnoresResult = false;
            if (result.Status == ApplyStatus.NotFound && operation.Kind == CommandKind.Copy)
            {
                // An earlier script of the round gave the source a deadline, and that has passed.
                return ApplyStatus.ConditionFailed;
            }

            if (result.Status is not (ApplyStatus.Applied or ApplyStatus.NotFound))
            {
                return result.Status;
            }
        }

        return ApplyStatus.Applied;
    }

    /// <summary>Called when a batch is undone.</summary>
    internal void DropReceipts()
    {
        _receipts.Clear();
        _numbers.Clear();
        _receiptBytes = 0;
    }

    /// <summary>Called at the end of each command.</summary>
    internal void KeepReceipts()
    {
        if (_receipts.Count > 0)
        {
            _receipts.ForEach(Keep);
            DropReceipts();
        }
    }

    private static bool IsExpired(in SessionCall call) => call.IsLive ? call.IsClosed : call.Sequence > 1;

    private SessionCall Find(SessionNumber number) =>
        _sessions.Find(CommandOrigin.OfSession(number.Session, number.Sequence, number.LowestOpen), _store.Clock.TimeMs);

    // Room was checked before the effects were applied, so the table's limit must not drop a receipt now.
    private void Keep((SessionNumber Number, byte[] Reply) receipt)
    {
        SessionCall call = Find(receipt.Number);
        if (!call.IsKept && !IsExpired(call))
        {
            _sessions.Keep(call, _store.Clock.TimeMs, new ApplyResult { Payload = receipt.Reply }, default);
        }
    }

    private bool TryTakeReceipts(ReadOnlySpan<byte> receipts)
    {
        while (ScriptReceipt.TryRead(ref receipts, out ScriptReceipt receipt))
        {
            _receiptBytes += receipt.Reply.Length;
            if (!_runner.IsPrepared && !IsNew(receipt.Number))
            {
                return false;
            }

            _receipts.Add((receipt.Number, receipt.Reply.ToArray()));
        }

        return true;
    }

    private bool IsNew(SessionNumber number)
    {
        SessionCall call = Find(number);
        return !call.IsKept && !IsExpired(call) && _numbers.Add((number.Session, number.Sequence))
            && _sessions.Admit(call, addsResult: true, _receiptBytes, mayFree: !IsLocalTrial) == ApplyStatus.Applied;
    }

    private bool HasListedNames(ReadOnlySpan<byte> listings)
    {
        while (ScriptListing.TryRead(ref listings, out ScriptListing listing))
        {
            if (listing.IsSearch
                ? listing.From == ScriptListing.Outdated || listing.Digest != (ulong)_store.Catalog.Version
                    || listing.DeadlineMs <= _store.Clock.TimeMs
                : listing.Digest != DigestOf(listing))
            {
                return false;
            }
        }

        return true;
    }

    private ulong DigestOf(in ScriptListing listing)
    {
        var names = new NameSum(_hasher);
        if (listing.To == ScanCursor.Zero)
        {
            _reader.List(new ListQuery { Start = listing.Start, End = listing.End, KeysOnly = true }, ref names);
        }
        else
        {
            _reader.Scan(listing.From, listing.To, int.MaxValue, ref names);
        }

        return names.Digest;
    }

    private struct NameSum(SipHash13 hasher) : IPairVisitor
    {
        public ulong Digest { get; private set; }

        public void Visit(PairView pair) => Digest += hasher.Hash(pair.Key);
    }
}
