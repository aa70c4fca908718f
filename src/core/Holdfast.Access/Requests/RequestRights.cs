using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Whether a user may make a request of the native protocol, in which HTTP calls reach the store too.</summary>
public static class RequestRights
{
    /// <summary>Why a login may not make a request; null when it may. What pages show is for <see cref="ReadablePages"/>.</summary>
    public static Fault? Refuse(Login login, in Request request, long monotonicMs) =>
        Refuse(login, request) is { } refusal ? refusal
        : login.IsUnchecked ? null
        : login.Meter.Refuse(request.EncodedBytes, monotonicMs) is { } limit ? Refused(FaultCode.TooManyRequests, limit) with { RetryAfterMs = 1000 }
        : null;

    /// <summary>The same where the user's limits were looked at before, as for a call that makes many requests.</summary>
    public static Fault? Refuse(Login login, in Request request) =>
        login is { IsUnchecked: true, IsOutsider: false } ? null
        : login.IsNobody ? Refused(FaultCode.LoginRequired, "log in first")
        : Refuse(login.User, request) is { } problem ? Refused(FaultCode.Forbidden, $"user '{login.User.Name}' {problem}")
        : SpaceProtection.Refuse(login, request);

    /// <summary>The command that the log of denials shows for a refused request.</summary>
    public static string RefusedCommand(User user, in Request request) =>
        RequestCommands.Of(request)?.FindMissing(user.Permissions) ?? request.Row().Command;

    /// <summary>What of a request its rules don't let a user do; null when they let it.</summary>
    private static string? Refuse(User user, in Request request)
    {
        if (user.MayDoAll)
        {
            return null;
        }

        if (request.Operation == Operation.Batch)
        {
            return RefuseBatch(user, request.Value) ?? RefuseBatch(user, request.Messages);
        }

        if (request.Collections is { WithSpaces: true })
        {
            return "may not read etcd keyspaces as a whole";
        }

        OperationRow row = request.Row();
        if (RequestCommands.Of(request) is not { } commands)
        {
            return $"may not use '{row.Name}', which only nodes send";
        }

        bool usesChannel = request.Operation is Operation.Publish or Operation.Subscribe;
        foreach (Selector selector in user.Permissions.All)
        {
            if (commands.AreAllowedBy(selector) && (!usesChannel || selector.AllowsChannel(request.Key, (ChannelKind)request.Argument))
                && MayUseKeys(user.Permissions, selector.Keys, request, row))
            {
                return null;
            }
        }

        return commands.FindMissing(user.Permissions) is { } missing ? $"may not use '{missing}'"
            : usesChannel ? "may not use this channel"
            : $"may not use '{row.Command}' on {(row.HasKey ? "this key" : "at least one of these keys")}";
    }

    private static string? RefuseBatch(User user, ReadOnlySpan<byte> operations)
    {
        while (Request.TryRead(operations, out Request operation, out int consumed) == OperationStatus.Done)
        {
            // A batch in a batch is none that the store knows: it is refused there.
            if (operation.Operation != Operation.Batch && Refuse(user, operation) is { } problem)
            {
                return problem;
            }

            operations = operations[consumed..];
        }

        return null;
    }

    private static bool MayUseKeys(Permissions user, KeyRights keys, in Request request, OperationRow row) => request.Operation switch
    {
        Operation.Call or Operation.Query => MayUseKeys(user, keys, request.Value, row),
        Operation.Clear => user.At(keys, request.Key).AllowsRange(request.Key, request.Value, row.Access),
        Operation.CountRange => CountedKeys.TryRead(request.Value, out CountedKeys counted)
            && user.ListedAt(RequestCommands.ListNames, request.Key).AllowsCount(request.Key, counted),
        Operation.Flush => keys.AllowsRange(default, default, row.Access),
        _ => !row.HasKey || (MayUseKey(user, keys, request.Key, AccessOf(request, row))
            && (row.Keys != KeyUse.Two || MayUseKey(user, keys, request.Value, row.OtherAccess))),
    };

    private static bool MayUseKey(Permissions user, KeyRights keys, ReadOnlySpan<byte> storedKey, KeyAccess access) =>
        user.At(keys, storedKey).Allows(storedKey, access);

    /// <summary>A write that answers with the value that it found reads it, too.</summary>
    private static KeyAccess AccessOf(in Request request, OperationRow row) =>
        (request.Flags & RequestFlags.ReturnOld) != RequestFlags.None ? row.Access | KeyAccess.Read : row.Access;

    private static bool MayUseKeys(Permissions user, KeyRights keys, ReadOnlySpan<byte> call, OperationRow row)
    {
        if (!CallBody.TryRead(call, out CallBody body))
        {
            return false;
        }

        ArgumentReader arguments = body.Arguments;
        for (int i = 0; i < body.KeyCount; i++)
        {
            if (!MayUseKey(user, keys, arguments.Next(), i == 0 ? row.Access : row.OtherAccess))
            {
                return false;
            }
        }

        return true;
    }

    private static Fault Refused(FaultCode code, string detail) => new(code, Outcome.NotApplied, detail);
}
