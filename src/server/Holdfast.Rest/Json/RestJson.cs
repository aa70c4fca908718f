using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Backups;
using Holdfast.Rest.Batches;
using Holdfast.Rest.Bulk;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Commands;
using Holdfast.Rest.Diagnostics;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Listing;
using Holdfast.Rest.Locks;
using Holdfast.Rest.Sessions;
using Holdfast.Rest.Spaces;
using Holdfast.Rest.Standby;
using Holdfast.Rest.Users;

namespace Holdfast.Rest.Json;

/// <summary>The JSON of version 1, generated at compile time: names in snake_case, states in kebab-case, instants in UTC.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    PropertyNameCaseInsensitive = true,
    GenerationMode = JsonSourceGenerationMode.Default,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    AllowDuplicateProperties = false,
    RespectNullableAnnotations = true,
    Converters =
    [
        typeof(InstantConverter), typeof(KebabCase<ClusterHealth>), typeof(KebabCase<NodeState>), typeof(KebabCase<DiskState>),
        typeof(KebabCase<PartitionState>), typeof(KebabCase<ReplicaRole>), typeof(KebabCase<ReplicaState>),
        typeof(KebabCase<OperationState>), typeof(KebabCase<TlsMode>), typeof(KebabCase<EventKind>), typeof(KebabCase<EventLevel>),
        typeof(KebabCase<LeaderMode>),
    ])]
[JsonSerializable(typeof(PutBody))]
[JsonSerializable(typeof(AppendBody))]
[JsonSerializable(typeof(IncrementBody))]
[JsonSerializable(typeof(DeleteBody))]
[JsonSerializable(typeof(ClearBody))]
[JsonSerializable(typeof(CountBody))]
[JsonSerializable(typeof(BatchBody))]
[JsonSerializable(typeof(CommandsBody))]
[JsonSerializable(typeof(BoundedCollection<PairBody>))]
[JsonSerializable(typeof(BoundedCollection<DataBody>))]
[JsonSerializable(typeof(HeldLockBody))]
[JsonSerializable(typeof(LockBody))]
[JsonSerializable(typeof(ReleasedLockBody))]
[JsonSerializable(typeof(ClusterBody))]
[JsonSerializable(typeof(ClusterUpdateBody))]
[JsonSerializable(typeof(SettingsBody))]
[JsonSerializable(typeof(EventsBody))]
[JsonSerializable(typeof(SlowBody))]
[JsonSerializable(typeof(TrafficBody))]
[JsonSerializable(typeof(HotKeysBody))]
[JsonSerializable(typeof(MemoryReportBody))]
[JsonSerializable(typeof(NodesBody))]
[JsonSerializable(typeof(LoadBody))]
[JsonSerializable(typeof(PartitionsBody))]
[JsonSerializable(typeof(NewNodeBody))]
[JsonSerializable(typeof(NodeChangeBody))]
[JsonSerializable(typeof(OperationView))]
[JsonSerializable(typeof(OperationsBody))]
[JsonSerializable(typeof(MovesBody))]
[JsonSerializable(typeof(StatusBody))]
[JsonSerializable(typeof(UsersBody))]
[JsonSerializable(typeof(UserChangeBody))]
[JsonSerializable(typeof(NewUserBody))]
[JsonSerializable(typeof(MadeUserBody))]
[JsonSerializable(typeof(NewSecretBody))]
[JsonSerializable(typeof(MadeSecretBody))]
[JsonSerializable(typeof(EndedSessionsBody))]
[JsonSerializable(typeof(SiteBody))]
[JsonSerializable(typeof(FollowBody))]
[JsonSerializable(typeof(PromoteBody))]
[JsonSerializable(typeof(BackupsBody))]
[JsonSerializable(typeof(BackupScheduleBody))]
[JsonSerializable(typeof(BackupBody))]
[JsonSerializable(typeof(RestoreBody))]
[JsonSerializable(typeof(RestoredBody))]
[JsonSerializable(typeof(ProgressBody))]
[JsonSerializable(typeof(KeyspaceAccessBody))]
[JsonSerializable(typeof(KeyspaceAccessChangeBody))]
[JsonSerializable(typeof(KeyspacesBody))]
[JsonSerializable(typeof(KeyspaceRevisionBody))]
[JsonSerializable(typeof(ImportPartBody))]
[JsonSerializable(typeof(ImportStateBody))]
[JsonSerializable(typeof(NewSessionBody))]
[JsonSerializable(typeof(SessionBody))]
[JsonSerializable(typeof(SessionTokenBody))]
[JsonSerializable(typeof(PasswordChangeBody))]
[JsonSerializable(typeof(ChangedPasswordBody))]
internal sealed partial class RestJson : JsonSerializerContext
{
    /// <summary>The same for rules of users, which are full of signs that need an escape in web pages alone.</summary>
    public static RestJson Readable => field ??= new(new JsonSerializerOptions(Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
}
