using System.Globalization;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Spaces;

/// <summary>Lists, imports, bumps and removes etcd keyspaces. Thread-safe.</summary>
internal sealed class KeyspaceCalls(IClusterViewSource cluster, GateCallPool calls)
{
    private const int NameSegment = 3;

    /// <summary><c>GET /v1/etcd</c>. It uses the node's view, so it also works while partitions have no leader.</summary>
    public async ValueTask<Problem?> ListAsync(RestCall call)
    {
        IEnumerable<KeyspaceBody> keyspaces =
            from partition in cluster.Current.Partitions
            from space in partition.Spaces
            select new KeyspaceBody(
                space.Name, partition.Id, partition.Leader, space.Revision, space.Compacted,
                space.Size.Keys, space.Size.Versions, space.Size.Leases, space.Size.Bytes);
        var body = new KeyspacesBody([.. keyspaces.OrderBy(static space => space.Name, StringComparer.Ordinal)]);
        await call.Response.WriteJsonAsync(200, body, RestJson.Default.KeyspacesBody);
        return null;
    }

    /// <summary><c>DELETE /v1/etcd/{keyspace}</c>.</summary>
    public ValueTask<Problem?> RemoveAsync(RestCall call) => RunAsync(call, async (space, gate) =>
    {
        (Problem? failure, SpaceReply<SpaceSize> size) = await gate.SendAsync(SpaceCalls.Size(space));
        return failure ?? (size.Result.Versions + size.Result.Leases == 0
            ? Problem.NotFound($"There is no etcd keyspace named '{space}'.")
            : await ChangeAsync(call, gate, SpaceAdminCalls.Remove(space)));
    });

    /// <summary><c>POST /v1/etcd/{keyspace}/bump</c>. The keyspace may be absent, since a recovery can lose all of it.</summary>
    public ValueTask<Problem?> BumpAsync(RestCall call) =>
        RunAsync(call, (space, gate) => ChangeAsync(call, gate, SpaceAdminCalls.Bump(space)));

    /// <summary><c>POST /v1/etcd/{keyspace}/import</c>.</summary>
    public ValueTask<Problem?> ImportAsync(RestCall call) => RunAsync(call, async (space, gate) =>
    {
        (Problem? malformed, ImportPartBody? part) = await JsonBody.ReadAsync(call, RestJson.Default.ImportPartBody);
        ulong id = (ulong)Random.Shared.NextInt64();
        return malformed ?? Check(part!, ref id) ?? await ImportAsync(call, gate, new SpaceDraft(space, id), part!);
    });

    private static Problem? Check(ImportPartBody part, ref ulong id) =>
        part.Id is not null && !ulong.TryParse(part.Id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out id)
            ? Problem.Of(FaultCode.BadRequest, "'id' must be the one from the response to the first part.")
        : part.Revision <= 0 ? Problem.Of(FaultCode.BadRequest, "'revision' must be positive.")
        : part.Leases?.Any(static lease => lease is not { Id: not 0, Ttl: > 0 and <= SpaceLimits.MaxLeaseSeconds }) == true
            ? Problem.Of(FaultCode.BadRequest, $"A lease needs an 'id', and a 'ttl' of 1 to {SpaceLimits.MaxLeaseSeconds} seconds.")
        : part.Keys?.Any(static item => item is not { Key.Length: > 0 and <= SpaceLimits.MaxKeyBytes }) == true
            ? Problem.Of(FaultCode.BadRequest, $"A key of an etcd keyspace must have 1 to {SpaceLimits.MaxKeyBytes} bytes.")
        : part.Keys?.Any(static item => item.Version <= 0 || item.CreateRevision <= 0 || item.ModRevision < item.CreateRevision) == true
            ? Problem.Of(FaultCode.BadRequest, "A key needs a positive 'version' and 'create_revision', and a 'mod_revision' from then on.")
        : null;

    private async ValueTask<Problem?> ImportAsync(RestCall call, SpaceGate gate, SpaceDraft draft, ImportPartBody part)
    {
        if (part.Private && call.Login.User.IsAnonymous)
        {
            return Problem.Of(
                FaultCode.Forbidden,
                $"The source needs a login, so the etcd keyspace '{draft.Space}' will be private. Import it as an administrator; "
                + "'holdfast user add NAME --role admin' creates one.");
        }

        Problem NotEmpty() => Problem.Of(
            FaultCode.AlreadyExists, $"The etcd keyspace '{draft.Space}' is not empty. Use --replace, or import into another keyspace.");
        if (part is { Id: null, Replace: false } && await gate.SendAsync(SpaceCalls.Size(draft.Space)) is var (unread, size)
            && (unread is not null || size.Result.IsInUse))
        {
            return unread ?? NotEmpty();
        }

        (Problem? failure, SpaceReply<bool> reply) = await gate.SendAsync(SpaceAdminCalls.Import(
            draft,
            isFirst: part.Id is null,
            (part.Leases ?? []).Select(static lease => new SpaceLease(lease.Id, lease.Ttl)),
            (part.Keys ?? []).Select(static item =>
                new SpaceKeyValue(item.Key, item.Value, item.CreateRevision, item.ModRevision, item.Version, item.Lease))));

        // The call above has shown that the user may replace the whole keyspace.
        if (failure is null && part.Private && !calls.Access.Users.AccessTo(draft.Space.ToString()).IsPrivate
            && await calls.ChangeAccessAsync(call.Login, draft.Space, new(SpaceAccessAction.MakePrivate), timeoutMs: 0) is { } unprotected)
        {
            await gate.SendAsync(SpaceAdminCalls.Discard(draft));
            return Problem.Of(unprotected);
        }

        if (failure is null && part.Revision is { } revision)
        {
            (failure, reply) = await gate.SendAsync(SpaceAdminCalls.Publish(draft, part.Replace, revision));
        }

        if (string.Equals(failure?.Code, FaultCode.MemoryFull.Name(), StringComparison.Ordinal))
        {
            // Otherwise the draft would keep the memory full, and block all writers until it expires.
            await gate.SendAsync(SpaceAdminCalls.Discard(draft));
        }

        if (failure is not null)
        {
            return string.Equals(failure.Code, FaultCode.ConditionFailed.Name(), StringComparison.Ordinal) ? NotEmpty() : failure;
        }

        var state = new ImportStateBody(
            draft.Id.ToString("x16", CultureInfo.InvariantCulture), part.Revision is null ? null : reply.Header.Revision);
        await call.Response.WriteJsonAsync(200, state, RestJson.Default.ImportStateBody);
        return null;
    }

    private static async ValueTask<Problem?> ChangeAsync(RestCall call, SpaceGate gate, SpaceCall<bool> change)
    {
        (Problem? failure, SpaceReply<bool> reply) = await gate.SendAsync(change);
        if (failure is null)
        {
            await call.Response.WriteJsonAsync(200, new KeyspaceRevisionBody(reply.Header.Revision), RestJson.Default.KeyspaceRevisionBody);
        }

        return failure;
    }

    private async ValueTask<Problem?> RunAsync(RestCall call, Func<SpaceName, SpaceGate, ValueTask<Problem?>> work)
    {
        uint timeoutMs = 0;
        if ((call.Query.Check() ?? CallOptions.ReadTimeout(call, out timeoutMs)) is { } refusal)
        {
            return refusal;
        }

        if (!SpaceName.TryParse(call.Target.Path.Split('/')[NameSegment], out SpaceName? space))
        {
            return Problem.Of(FaultCode.BadRequest, $"The name is invalid: {SpaceName.Rule}.");
        }

        using GateCall gateCall = calls.Rent(call.Login);
        return await work(space, new SpaceGate(gateCall, timeoutMs, call.Aborted));
    }

    private sealed class SpaceGate(GateCall gate, uint timeoutMs, CancellationToken cancellation)
    {
        public async ValueTask<(Problem? Failure, SpaceReply<T> Reply)> SendAsync<T>(SpaceCall<T> call)
        {
            await gate.SendAsync(call.ToRequest() with { TimeoutMs = timeoutMs }, cancellation);
            return gate.Reply.Fault == FaultCode.None ? (null, call.Read(gate.Payload)) : (Problem.Of(gate.Reply.ToFault()), default);
        }
    }
}
