using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Executes a command with a session number or an idempotency token once, and returns the stored result to its retries.</summary>
internal sealed class RetryFilter(SessionTable sessions, RecordStore store, CommandRunner commands)
{
    private readonly KeyspaceClock _clock = store.Clock;

    /// <summary>Holds the results of the last batch, which are stored even if the caller doesn't want them.</summary>
    public ResultBuffer Buffer { get; set; } = new();

    /// <summary>Executes a command that has an origin. Not inlined, so that other commands don't pay for it.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public void ExecuteOnce(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults)
    {
        Invariant.Require(
            command.StampMs != 0 && command.Kind != CommandKind.Advance, "a command that has an origin is stamped, and no advance");
        if (command.Origin.Kind == CommandOriginKind.Session)
        {
            ApplyInSession(command, ref result, batchResults);
        }
        else
        {
            ApplyUnderToken(command, ref result, batchResults);
        }
    }

    /// <inheritdoc cref="KeyspaceState.IsRetry"/>
    public bool IsRetry(scoped in CommandOrigin origin, ulong untilMs)
    {
        if (origin.Kind == CommandOriginKind.Session)
        {
            SessionCall call = sessions.Find(origin, untilMs);
            return call.IsLive && (call.IsKept || call.IsClosed);
        }

        Span<byte> key = stackalloc byte[SessionKey.MaxTokenSize];
        return !origin.IsNone && sessions.Find(key[..SessionKey.WriteToken(key, origin.Token)], untilMs).IsKept;
    }

    private void ApplyInSession(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults)
    {
        SessionCall call = sessions.Find(command.Origin, _clock.TimeMs);
        bool isTouch = command.Kind == CommandKind.Touch;
        if (!call.IsLive && call.Sequence > 1)
        {
            result.Status = ApplyStatus.SessionUnknown;
        }
        else if (call.IsClosed)
        {
            result.Status = ApplyStatus.SequenceClosed;
        }
        else if (call.IsKept)
        {
            Repeat(call.Kept, ref result, batchResults);
        }
        else
        {
            result.Status = sessions.Admit(call, !isTouch, PayloadBoundOf(command));
            if (result.Status == ApplyStatus.Applied && TryExecute(command, ref result))
            {
                if (isTouch)
                {
                    sessions.Touch(call, _clock.TimeMs);
                }
                else
                {
                    sessions.Keep(call, _clock.TimeMs, result, Buffer.WrittenSpan);
                    PassResults(batchResults);
                }
            }
        }
    }

    private void ApplyUnderToken(in Command command, ref ApplyResult result, IBufferWriter<byte>? batchResults)
    {
        Span<byte> key = stackalloc byte[SessionKey.MaxTokenSize];
        key = key[..SessionKey.WriteToken(key, command.Origin.Token)];
        TokenCall call = sessions.Find(key, _clock.TimeMs);
        if (call.IsKept && call.Fingerprint != command.Origin.Fingerprint)
        {
            result.Status = ApplyStatus.TokenMismatch;
        }
        else if (call.IsKept)
        {
            Repeat(call.Stored.Value[SessionTable.FingerprintSize..], ref result, batchResults);
        }
        else if (!sessions.HasRoom(PayloadBoundOf(command)))
        {
            result.Status = ApplyStatus.SessionsFull;
        }
        else if (TryExecute(command, ref result) && result.Status is not (ApplyStatus.ReadOnly or ApplyStatus.Loading))
        {
            // The refusal of a standby is not stored, so that the same token works after a takeover.
            sessions.Keep(call, command.Origin.Slot, command.Origin.Fingerprint, _clock.TimeMs, result, Buffer.WrittenSpan);
            PassResults(batchResults);
        }
    }

    // False if nothing was done, because the results of a batch don't fit into the session table, or its transaction is over.
    private bool TryExecute(in Command command, ref ApplyResult result)
    {
        Buffer.ResetWrittenCount();
        commands.Execute(command, ref result, Buffer);
        return result.Status is not (ApplyStatus.SessionsFull or ApplyStatus.TransactionOver);
    }

    private void PassResults(IBufferWriter<byte>? batchResults)
    {
        if (batchResults is not null)
        {
            Buffer.MoveTo(batchResults);
        }
    }

    private static void Repeat(ReadOnlySpan<byte> kept, ref ApplyResult result, IBufferWriter<byte>? batchResults)
    {
        bool read = KeptResult.TryRead(kept, ref result, out ReadOnlySpan<byte> keptBatchResults);
        Invariant.Require(read, "a kept result can be read");
        result.Repeated = true;
        batchResults?.Append(keptBatchResults);
    }

    // The most bytes of keys and values that the result holds; a batch's are measured once it ran.
    private long PayloadBoundOf(in Command command) => command.Kind switch
    {
        CommandKind.Clear => Api.Limits.MaxShortKeyBytes,
        CommandKind.Put or CommandKind.Delete or CommandKind.Expire => BatchRunner.ValueBytesOf(store, command),
        CommandKind.Decide => TransactionParticipant.BodyOf(command).Answer.Length,
        _ => 0,
    };
}
