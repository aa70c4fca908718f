using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Spaces;
using static Holdfast.Api.SpaceAccessAction;

namespace Holdfast.Etcd;

/// <summary>Logs clients in, and manages the users and roles of the call's space.</summary>
internal static class AuthService
{
    /// <summary>Far above any valid change. The engine checks the exact limits, but parses a change repeatedly while it waits.</summary>
    private const int MaxChangeBytes = 32 << 10;

    public static async ValueTask<AuthenticateResponse> AuthenticateAsync(EtcdCall call, AuthenticateRequest request)
    {
        // Clients that are configured with a password continue without a token after this error.
        AccessControl access = call.Node.Access;
        User? user = access.Users.FindFor(call.Login.Caller, request.Name);
        if (!call.Node.Logins.CanMakeTokens || (user is null && IsLoginPremature(access.Users, KeyspaceOf(call), request.Name)))
        {
            throw EtcdErrors.Of(StatusCode.FailedPrecondition, "authentication is not enabled");
        }

        (string name, byte[] password) = (user?.Name ?? request.Name, Encoding.UTF8.GetBytes(request.Password));
        string token = await call.Node.Logins.MakeTokenAsync(call.Login.Caller, name, password)
            ?? throw (access.NeedsPasswordCheck(name, password)
                ? EtcdErrors.TooManyRequests
                : EtcdErrors.Invalid("authentication failed, invalid user ID or password"));
        return new AuthenticateResponse { Header = HeaderOf(call), Token = token };
    }

    public static ValueTask<AuthStatusResponse> ShowStatusAsync(EtcdCall call, EmptyRequest _)
    {
        UserDirectory users = call.Node.Access.Users;
        return ValueTask.FromResult(new AuthStatusResponse
        {
            Header = HeaderOf(call),
            Enabled = users.Default.IsProtected || SettingsOf(call).IsPrivate,
            AuthRevision = users.Version,
        });
    }

    public static ValueTask<HeaderResponse> EnableAsync(EtcdCall call, EmptyRequest _) => ChangeAsync(call, new(EnableAuth));

    public static ValueTask<HeaderResponse> DisableAsync(EtcdCall call, EmptyRequest _) => ChangeAsync(call, new(MakeShared));

    public static ValueTask<HeaderResponse> AddUserAsync(EtcdCall call, UserAddRequest request) => request.Options is { NoPassword: true }
        ? ChangeAsync(call, new(AddUser, request.Name))
        : ChangeWithPasswordAsync(call, new(AddUser, request.Name), request.Password, request.HashedPassword);

    public static ValueTask<HeaderResponse> ChangePasswordAsync(EtcdCall call, UserChangePasswordRequest request) =>
        ChangeWithPasswordAsync(call, new(ChangePassword, request.Name), request.Password, request.HashedPassword);

    public static ValueTask<HeaderResponse> DeleteUserAsync(EtcdCall call, NameRequest request) =>
        ChangeAsync(call, new(DeleteUser, request.Name));

    public static ValueTask<HeaderResponse> GrantRoleAsync(EtcdCall call, UserGrantRoleRequest request) =>
        ChangeAsync(call, new(GrantRole, request.User, request.Role));

    public static ValueTask<HeaderResponse> RevokeRoleAsync(EtcdCall call, UserRevokeRoleRequest request) =>
        ChangeAsync(call, new(RevokeRole, request.Name, request.Role));

    public static ValueTask<HeaderResponse> AddRoleAsync(EtcdCall call, NameRequest request) =>
        ChangeAsync(call, new(AddRole, Role: request.Name));

    public static ValueTask<HeaderResponse> DeleteRoleAsync(EtcdCall call, RoleRequest request) =>
        ChangeAsync(call, new(DeleteRole, Role: request.Role));

    public static ValueTask<HeaderResponse> GrantPermissionAsync(EtcdCall call, RoleGrantPermissionRequest request) =>
        ChangeAsync(call, new(GrantPermission, Role: request.Name, Permission: request.Perm is { } granted ? Read(granted) : null));

    public static ValueTask<HeaderResponse> RevokePermissionAsync(EtcdCall call, RoleRevokePermissionRequest request) => ChangeAsync(
        call, new(RevokePermission, Role: request.Role, Permission: new(request.Key.Memory, request.RangeEnd.Memory, KeyAccess.None)));

    public static ValueTask<RolesResponse> GetUserAsync(EtcdCall call, NameRequest request)
    {
        if (SpaceUsers.OwnNameOf(call.Login.User) != request.Name)
        {
            call.Rights.RequireManagement();
        }

        User user = call.Node.Access.Users.FindIn(KeyspaceOf(call), request.Name)
            ?? throw EtcdErrors.Of(StatusCode.FailedPrecondition, SpaceAccessChanges.UserNotFound);
        return ValueTask.FromResult(new RolesResponse { Header = HeaderOf(call), Roles = { user.Member!.Roles } });
    }

    public static ValueTask<UserListResponse> ListUsersAsync(EtcdCall call, EmptyRequest _)
    {
        call.Rights.RequireManagement();
        IEnumerable<string?> names = call.Node.Access.Users.AllIn(KeyspaceOf(call)).Select(SpaceUsers.OwnNameOf);
        return ValueTask.FromResult(new UserListResponse { Header = HeaderOf(call), Users = { names } });
    }

    public static ValueTask<RoleGetResponse> GetRoleAsync(EtcdCall call, RoleRequest request)
    {
        if (call.Login.User.Member?.Roles.Contains(request.Role) != true)
        {
            call.Rights.RequireManagement();
        }

        SpaceRole role = SettingsOf(call).Roles.FirstOrDefault(known => known.Name == request.Role)
            ?? throw EtcdErrors.Of(StatusCode.FailedPrecondition, SpaceAccessChanges.RoleNotFound);
        IReadOnlyList<SpacePermission> permissions =
            role.Name == SpaceUsers.Root ? [new(Key: default, SpaceKeys.All.End, KeyAccess.Both)] : role.Permissions;
        return ValueTask.FromResult(new RoleGetResponse { Header = HeaderOf(call), Perm = { permissions.Select(Write) } });
    }

    public static ValueTask<RolesResponse> ListRolesAsync(EtcdCall call, EmptyRequest _)
    {
        call.Rights.RequireManagement();
        IEnumerable<string> names = SettingsOf(call).Roles.Select(static role => role.Name);
        return ValueTask.FromResult(new RolesResponse { Header = HeaderOf(call), Roles = { names } });
    }

    private static string KeyspaceOf(EtcdCall call) => call.Space.Name.ToString();

    private static SpaceAccess SettingsOf(EtcdCall call) => call.Node.Access.Users.AccessTo(KeyspaceOf(call));

    private static ResponseHeader HeaderOf(EtcdCall call) => call.Space.Headers.WithoutRevision();

    /// <summary>Whether a name can only be meant for the time after <c>auth enable</c>.</summary>
    private static bool IsLoginPremature(UserDirectory users, string keyspace, string name) => !users.AccessTo(keyspace).IsPrivate
        && (users.FindIn(keyspace, name) is not null || users.All.All(static user => user.Member is not null || !user.IsProtected));

    private static SpacePermission Read(Permission granted) => new(granted.Key.Memory, granted.RangeEnd.Memory, granted.PermType switch
    {
        Permission.Types.Type.Read => KeyAccess.Read,
        Permission.Types.Type.Write => KeyAccess.Write,
        Permission.Types.Type.Readwrite => KeyAccess.Both,
        _ => KeyAccess.None,
    });

    private static Permission Write(SpacePermission permission) => new()
    {
        Key = UnsafeByteOperations.UnsafeWrap(permission.Key),
        RangeEnd = UnsafeByteOperations.UnsafeWrap(permission.End),
        PermType = permission.Access switch
        {
            KeyAccess.Read => Permission.Types.Type.Read,
            KeyAccess.Write => Permission.Types.Type.Write,
            _ => Permission.Types.Type.Readwrite,
        },
    };

    private static async ValueTask<HeaderResponse> ChangeWithPasswordAsync(
        EtcdCall call, SpaceAccessChange change, string password, string bcryptHash)
    {
        call.Rights.RequireManagement();
        if (password.Length == 0)
        {
            return bcryptHash.Length == 0
                ? await ChangeAsync(call, change)
                : throw EtcdErrors.Invalid("hashedPassword is not supported; send the password itself");
        }

        // Even a long password may be a human's. With a salt, equal passwords also reveal nothing about other users.
        string? hash = null;
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void Hash() => hash = PasswordHash.Make(password, RandomNumberGenerator.GetBytes(PasswordHash.SaltBytes)).ToString();
        if (call.Node.Access.Worker?.TryRun(done, Hash, done.SetResult) != true)
        {
            throw EtcdErrors.TooManyRequests;
        }

        await done.Task.WaitAsync(call.Cancellation);
        return await ChangeAsync(call, change with { PasswordHash = hash ?? throw new InvalidOperationException("hashing failed") });
    }

    private static async ValueTask<HeaderResponse> ChangeAsync(EtcdCall call, SpaceAccessChange change)
    {
        if ((change.User?.Length ?? 0) + (change.Role?.Length ?? 0) + (change.Permission?.Key.Length ?? 0)
            + (change.Permission?.End.Length ?? 0) > MaxChangeBytes)
        {
            throw EtcdErrors.RequestTooLarge;
        }

        using CallSlots.Slot slot = await call.Space.AccessChanges.TakeAsync(call.Cancellation);
        call.CheckLogin();
        call.Rights.RequireManagement();
        return await call.Node.Calls.ChangeAccessAsync(call.Login, call.Space.Name, change, EtcdSpace.DefaultTimeoutMs) switch
        {
            null => new HeaderResponse { Header = HeaderOf(call) },
            { Code: FaultCode.ConditionFailed } fault => throw EtcdErrors.Of(StatusCode.FailedPrecondition, fault.Detail),
            { Code: FaultCode.BadRequest } fault => throw EtcdErrors.Invalid(fault.Detail),
            { } fault => throw EtcdErrors.Of(fault),
        };
    }
}
