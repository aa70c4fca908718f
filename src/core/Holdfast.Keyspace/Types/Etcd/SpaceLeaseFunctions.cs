using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// The functions on the leases of a space (<see cref="SpaceCalls"/>). A lease exists until an entry ends it, so one whose deadline has
/// passed can still be renewed, and reads with zero seconds left.
/// </summary>
internal static class SpaceLeaseFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        SpaceFunction.Of(Function.SpaceGrant, Grant),
        SpaceFunction.Of(Function.SpaceRenew, Renew, static (_, argument) => SpaceFunction.WriteCost * CountOf(new SpaceDecoder(argument))),
        SpaceFunction.Of(
            Function.SpaceRevoke,
            Revoke,
            static (view, argument) => SpaceFunction.WriteCost * view.KeysOf(new SpaceDecoder(argument).Number()).Count),
        SpaceFunction.Of(Function.SpaceLease, Describe),
        SpaceFunction.Of(Function.SpaceLeases, List),
    ];

    private static int CountOf(SpaceDecoder input) => input.NumberUpTo(SpaceLimits.MaxOperations);

    private static SpaceError Grant(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        var lease = new StoredLease(input.Number(), Math.Max(input.Number(), SpaceLimits.MinLeaseSeconds), DeadlineMs: 0);
        SpaceError error = !input.IsComplete || lease.Id == 0 ? SpaceError.Malformed
            : space.View.HasAlarm ? SpaceError.NoSpace
            : lease.Seconds > SpaceLimits.MaxLeaseSeconds ? SpaceError.LeaseTtlTooLarge
            : space.View.TryGetLease(lease.Id, out _) ? SpaceError.LeaseExists
            : SpaceError.None;
        if (error == SpaceError.None)
        {
            space.SetLease(lease.RenewedAt((long)call.NowMs - LeaseClock.Tick(call, space)));
            output.Fields.Number(lease.Id);
            output.Fields.Number(lease.Seconds);
        }

        return error;
    }

    private static SpaceError Renew(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        long[] ids = new long[CountOf(input)];
        for (int i = 0; i < ids.Length; i++)
        {
            ids[i] = input.Number();
        }

        if (!input.IsComplete)
        {
            return SpaceError.Malformed;
        }

        long pausedMs = space.View.HasLeases ? LeaseClock.Tick(call, space) : 0;
        foreach (long id in ids)
        {
            if (space.View.TryGetLease(id, out StoredLease lease) && !call.Bugs.IgnoresRenewals)
            {
                space.SetLease(lease.RenewedAt((long)call.NowMs - pausedMs));
            }

            output.Fields.Flag(true);
            output.Fields.Number(id);
            output.Fields.Number(lease.Seconds);
        }

        output.Fields.Flag(false);
        return SpaceError.None;
    }

    private static SpaceError Revoke(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        if (!space.View.TryGetLease(input.Number(), out StoredLease lease) || !input.IsComplete)
        {
            return input.IsComplete ? SpaceError.LeaseNotFound : SpaceError.Malformed;
        }

        space.Revoke(lease, (long)call.NowMs);
        return SpaceError.None;
    }

    private static SpaceError Describe(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        var input = new SpaceDecoder(argument);
        (long id, bool withKeys) = (input.Number(), input.Flag());
        SpaceView view = space.View;
        ItemRange keys = view.TryGetLease(id, out StoredLease lease) && withKeys ? view.KeysOf(id) : default;
        output.Fields.Number(id);
        output.Fields.Number(lease.Seconds);
        long nowMs = (long)call.NowMs - LeaseClock.Of(view).PausedMsAt((long)call.NowMs);
        output.Fields.Number(Math.Max(0, lease.DeadlineMs - nowMs) / 1000);
        Span<byte> buffer = stackalloc byte[SpaceLimits.MaxKeyBytes];
        for (long index = keys.Start; index < keys.End && !output.IsTooLarge; index++)
        {
            output.Meter.Add(WorkMeter.TreeSteps);
            output.Fields.Flag(true);
            output.Fields.Bytes(view.LeasedKeyAt(index, buffer));
        }

        output.Fields.Flag(false);
        return !input.IsComplete ? SpaceError.Malformed : output.IsTooLarge ? SpaceError.ReplyTooLarge : SpaceError.None;
    }

    private static SpaceError List(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        ItemRange leases = space.View.AllOf(SpacePart.Lease);
        for (ItemCursor items = space.View.From(leases.Start); items.MoveNext() && items.Index < leases.End && !output.IsTooLarge;)
        {
            output.Meter.Add(2);
            output.Fields.Flag(true);
            output.Fields.Number(StoredLease.Read(items.Current).Id);
        }

        output.Fields.Flag(false);
        return !argument.IsEmpty ? SpaceError.Malformed : output.IsTooLarge ? SpaceError.ReplyTooLarge : SpaceError.None;
    }
}
