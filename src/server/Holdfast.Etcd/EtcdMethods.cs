using Google.Protobuf;

namespace Holdfast.Etcd;

/// <summary>The methods of the etcd API, each with its gRPC name and its routes in the JSON gateway.</summary>
internal static class EtcdMethods
{
    public const string Health = "grpc.health.v1.Health";

    private const string Keys = "etcdserverpb.KV";
    private const string Watch = "etcdserverpb.Watch";
    private const string Lease = "etcdserverpb.Lease";
    private const string Cluster = "etcdserverpb.Cluster";
    private const string Maintenance = "etcdserverpb.Maintenance";
    private const string Auth = "etcdserverpb.Auth";
    private const string Lock = "v3lockpb.Lock";
    private const string Election = "v3electionpb.Election";

    public static IReadOnlyList<EtcdMethod> Create() =>
    [
        new UnaryMethod<RangeRequest, IMessage>(Keys, "Range", KeyService.RangeAsync, "kv/range"),
        new StreamMethod<RangeRequest, IMessage>(Keys, "RangeStream", KeyService.StreamRangeAsync),
        new UnaryMethod<PutRequest, PutResponse>(Keys, "Put", KeyService.PutAsync, "kv/put"),
        new UnaryMethod<DeleteRangeRequest, IMessage>(Keys, "DeleteRange", KeyService.DeleteAsync, "kv/deleterange"),
        new UnaryMethod<TxnRequest, IMessage>(Keys, "Txn", KeyService.TxnAsync, "kv/txn"),
        new UnaryMethod<CompactionRequest, HeaderResponse>(Keys, "Compact", KeyService.CompactAsync, "kv/compaction"),

        new StreamMethod<WatchRequest, IMessage>(Watch, "Watch", WatchService.WatchAsync, "watch") { IsBidirectional = true },

        new UnaryMethod<LeaseGrantRequest, LeaseResponse>(Lease, "LeaseGrant", LeaseService.GrantAsync, "lease/grant"),
        new UnaryMethod<LeaseId, HeaderResponse>(Lease, "LeaseRevoke", LeaseService.RevokeAsync, "lease/revoke", "kv/lease/revoke"),
        new StreamMethod<LeaseId, LeaseResponse>(Lease, "LeaseKeepAlive", LeaseService.KeepAliveAsync, "lease/keepalive")
        {
            IsBidirectional = true,
        },
        new UnaryMethod<LeaseTimeToLiveRequest, IMessage>(
            Lease, "LeaseTimeToLive", LeaseService.DescribeAsync, "lease/timetolive", "kv/lease/timetolive"),
        new UnaryMethod<EmptyRequest, LeaseLeasesResponse>(Lease, "LeaseLeases", LeaseService.ListAsync, "lease/leases", "kv/lease/leases"),

        new UnaryMethod<EmptyRequest, MemberListResponse>(Cluster, "MemberList", ClusterService.ListMembersAsync, "cluster/member/list")
        {
            // Patroni discovers the nodes before it authenticates.
            NeedsLogin = false,
        },
        new UnaryMethod<EmptyRequest, StatusResponse>(Maintenance, "Status", ClusterService.ShowStatusAsync, "maintenance/status"),
        new UnaryMethod<AlarmRequest, AlarmResponse>(Maintenance, "Alarm", AlarmService.RunAsync, "maintenance/alarm"),
        new UnaryMethod<EmptyRequest, HashResponse>(Maintenance, "Hash", HashService.HashAsync, "maintenance/hash"),
        new UnaryMethod<HashRequest, HashResponse>(Maintenance, "HashKV", HashService.HashAtAsync, "maintenance/hashkv"),
        new UnaryMethod<MoveLeaderRequest, HeaderResponse>(
            Maintenance, "MoveLeader", LeaderTransfer.MoveAsync, "maintenance/transfer-leadership"),
        new UnaryMethod<EmptyRequest, HeaderResponse>(Maintenance, "Defragment", ClusterService.DefragmentAsync, "maintenance/defragment"),
        new StreamMethod<EmptyRequest, SnapshotResponse>(
            Maintenance, "Snapshot", static stream => stream.Call.Node.Snapshots.SaveAsync(stream), "maintenance/snapshot"),

        new UnaryMethod<AuthenticateRequest, AuthenticateResponse>(Auth, "Authenticate", AuthService.AuthenticateAsync, "auth/authenticate")
        {
            NeedsLogin = false,
        },
        new UnaryMethod<EmptyRequest, AuthStatusResponse>(Auth, "AuthStatus", AuthService.ShowStatusAsync, "auth/status"),
        new UnaryMethod<EmptyRequest, HeaderResponse>(Auth, "AuthEnable", AuthService.EnableAsync, "auth/enable"),
        new UnaryMethod<EmptyRequest, HeaderResponse>(Auth, "AuthDisable", AuthService.DisableAsync, "auth/disable"),
        new UnaryMethod<UserAddRequest, HeaderResponse>(Auth, "UserAdd", AuthService.AddUserAsync, "auth/user/add"),
        new UnaryMethod<NameRequest, RolesResponse>(Auth, "UserGet", AuthService.GetUserAsync, "auth/user/get"),
        new UnaryMethod<EmptyRequest, UserListResponse>(Auth, "UserList", AuthService.ListUsersAsync, "auth/user/list"),
        new UnaryMethod<NameRequest, HeaderResponse>(Auth, "UserDelete", AuthService.DeleteUserAsync, "auth/user/delete"),
        new UnaryMethod<UserChangePasswordRequest, HeaderResponse>(
            Auth, "UserChangePassword", AuthService.ChangePasswordAsync, "auth/user/changepw"),
        new UnaryMethod<UserGrantRoleRequest, HeaderResponse>(Auth, "UserGrantRole", AuthService.GrantRoleAsync, "auth/user/grant"),
        new UnaryMethod<UserRevokeRoleRequest, HeaderResponse>(Auth, "UserRevokeRole", AuthService.RevokeRoleAsync, "auth/user/revoke"),
        new UnaryMethod<NameRequest, HeaderResponse>(Auth, "RoleAdd", AuthService.AddRoleAsync, "auth/role/add"),
        new UnaryMethod<RoleRequest, RoleGetResponse>(Auth, "RoleGet", AuthService.GetRoleAsync, "auth/role/get"),
        new UnaryMethod<EmptyRequest, RolesResponse>(Auth, "RoleList", AuthService.ListRolesAsync, "auth/role/list"),
        new UnaryMethod<RoleRequest, HeaderResponse>(Auth, "RoleDelete", AuthService.DeleteRoleAsync, "auth/role/delete"),
        new UnaryMethod<RoleGrantPermissionRequest, HeaderResponse>(
            Auth, "RoleGrantPermission", AuthService.GrantPermissionAsync, "auth/role/grant"),
        new UnaryMethod<RoleRevokePermissionRequest, HeaderResponse>(
            Auth, "RoleRevokePermission", AuthService.RevokePermissionAsync, "auth/role/revoke"),

        new UnaryMethod<LockRequest, LockResponse>(Lock, "Lock", LockService.LockAsync, "lock/lock"),
        new UnaryMethod<UnlockRequest, HeaderResponse>(Lock, "Unlock", LockService.UnlockAsync, "lock/unlock"),

        new UnaryMethod<CampaignRequest, CampaignResponse>(Election, "Campaign", ElectionService.CampaignAsync, "election/campaign"),
        new UnaryMethod<ProclaimRequest, HeaderResponse>(Election, "Proclaim", ElectionService.ProclaimAsync, "election/proclaim"),
        new UnaryMethod<LeaderRequest, LeaderResponse>(Election, "Leader", ElectionService.FindLeaderAsync, "election/leader"),
        new StreamMethod<LeaderRequest, LeaderResponse>(Election, "Observe", ElectionService.ObserveAsync, "election/observe"),
        new UnaryMethod<ResignRequest, HeaderResponse>(Election, "Resign", ElectionService.ResignAsync, "election/resign"),

        new UnaryMethod<HealthCheckRequest, HealthCheckResponse>(Health, "Check", HealthService.CheckAsync) { NeedsLogin = false },
        new StreamMethod<HealthCheckRequest, HealthCheckResponse>(Health, "Watch", HealthService.WatchAsync) { NeedsLogin = false },
    ];
}
