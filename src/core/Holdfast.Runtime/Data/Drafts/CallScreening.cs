using Holdfast.Api;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>The ways in which a call ends without running.</summary>
internal static class CallScreening
{
    /// <summary>Ends a call that is late or no longer wanted, or whose partition is no longer led here. Returns whether it did.</summary>
    public static bool TryEnd(ScriptServices services, ScriptCall call)
    {
        if (call.Job?.IsWanted() == false)
        {
            return true;
        }

        if (call.DeadlineMicros <= services.NowMicros && !IsExtended(services, call))
        {
            call.RefuseLate(services.Self);
            return true;
        }

        if (call.Forwarded is not null && services.Table.LocalReplica(call.Home) is not { Serves: true })
        {
            services.Misplaced.Enqueue(call.HandBack());
            return true;
        }

        return false;
    }

    /// <summary>
    /// Looks up a forwarded call right before it runs, and replies if it must not. A receipt that is still on its way into the state
    /// makes the commit fail, and is found by the next attempt.
    /// </summary>
    public static bool TryAnswer(ScriptServices services, ScriptCall call)
    {
        if (call.Origin.IsNone)
        {
            return false;
        }

        KeyspaceState home = services.Table.LocalReplica(call.Home)!.Machine.State;
        ReceiptState state = home.Effects.FindReceipt(call.Origin, out ReadOnlySpan<byte> kept);
        switch (state)
        {
            case ReceiptState.Kept:
                call.Finish(new Reply { Flags = ReplyFlags.Repeated, ServedBy = services.Self, Partition = call.Home, Payload = kept });
                return true;
            case ReceiptState.Expired:
                call.Refuse(services.Self, FaultCode.SessionExpired, Outcome.NotApplied,
                    "the script was not run: another node forwarded it, and that node's session with this partition has expired");
                return true;
            case ReceiptState.NoRoom:
                call.Refuse(
                    services.Self, FaultCode.Overloaded, Outcome.NotApplied,
                    "the partition's storage for detecting duplicate requests is full; retry later", ReplyFlags.NotKept);
                return true;
            default:
                // An earlier attempt could otherwise commit after this one has replied that it changed nothing.
                call.NeedsReceipt = call.IsRetry || state == ReceiptState.StartsSession;
                return false;
        }
    }

    private static bool IsExtended(ScriptServices services, ScriptCall call)
    {
        call.Partitions ??= [.. call.Keys.Select(key => services.PartitionOf(services.SlotOf(key)))];
        return services.Table.Deadlines.Extend(call.DeadlineMicros, call.Partitions) > services.NowMicros;
    }
}
