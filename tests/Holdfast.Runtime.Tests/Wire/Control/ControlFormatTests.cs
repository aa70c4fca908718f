using Google.Protobuf;
using Google.Protobuf.Reflection;
using Holdfast.Wire.Control;

namespace Holdfast.Wire.Tests.Control;

/// <summary>
/// The frozen numbers and types of the Protobuf fields. They stand in data directories and between nodes of two versions: when this
/// fails because a field is new, add its line; when a line is gone or changed, bring the field back (mark it as reserved if it is dead).
/// </summary>
public class ControlFormatTests
{
    private const string Frozen = """
        AskedOperation.finished_ms=7 Int64
        AskedOperation.id=1 UInt64
        AskedOperation.kind=2 UInt32
        AskedOperation.node=3 UInt32
        AskedOperation.started_ms=6 Int64
        AskedOperation.state=4 UInt32
        AskedOperation.total=5 UInt32
        BackupReport.checked_ms=2 Int64
        BackupReport.gap_since_ms=3 Int64
        BackupReport.until_ms=1 Int64
        Bootstrap.formation=1 Message Formation
        Bootstrap.map=2 Message ClusterMap
        ClusterMap.auto_partitions=23 Bool
        ClusterMap.backups=15 String
        ClusterMap.former_replicas=22 UInt32 repeated
        ClusterMap.founding_level=18 UInt32
        ClusterMap.gather_order=17 UInt32 repeated
        ClusterMap.hash_seed=1 Fixed64
        ClusterMap.is_paused=8 Bool
        ClusterMap.label=14 String
        ClusterMap.last_generation=4 UInt32
        ClusterMap.layout=30 Bytes
        ClusterMap.leader_mode=16 UInt32
        ClusterMap.max_value_bytes=19 UInt32
        ClusterMap.moves=10 Message OrderedMove repeated
        ClusterMap.name=13 String
        ClusterMap.nodes=5 Message NodeRecord repeated
        ClusterMap.operations=12 Message AskedOperation repeated
        ClusterMap.partitions=2 Message PartitionPlacement repeated
        ClusterMap.replicas=7 UInt32
        ClusterMap.resize=31 Message ResizeRecord
        ClusterMap.restores=21 Message RestoreRecord repeated
        ClusterMap.setbacks=11 Message PartitionSetback repeated
        ClusterMap.split_at_ms=24 Int64
        ClusterMap.system_voters=6 UInt64 repeated
        ClusterMap.version=3 UInt64
        ClusterMap.wish=9 Message WishedPlacement
        ClusterSettings.auto_partitions=5 Bool
        ClusterSettings.max_value_bytes=4 UInt32
        ClusterSettings.partition_by_first_level=3 Bool
        ClusterSettings.partitions=1 UInt32
        ClusterSettings.replicas=2 UInt32
        DatabaseReport.database=1 UInt32
        DatabaseReport.expiring=3 Int64
        DatabaseReport.expiring_hashes=5 Int64
        DatabaseReport.keys=2 Int64
        DatabaseReport.mean_deadline_ms=4 UInt64
        DirectoryMark.began=4 UInt64
        DirectoryMark.incarnation=9 Fixed64
        DirectoryMark.is_heard=6 Bool
        DirectoryMark.is_trial=8 Bool
        DirectoryMark.node=1 UInt32
        DirectoryMark.start=3 Fixed64
        DirectoryMark.starts=2 UInt64
        DirectoryMark.was_older=7 Bool
        DirectoryMark.written=5 UInt64
        EtcdPort.port=2 UInt32
        EtcdPort.space=1 String
        EventBatch.events=1 Message EventRecord repeated
        EventRecord.code=12 String
        EventRecord.count=7 UInt64
        EventRecord.from=6 String
        EventRecord.id=1 Fixed64
        EventRecord.key=11 Message KeyPlace
        EventRecord.kind=2 UInt32
        EventRecord.level=3 UInt32
        EventRecord.matter=8 String
        EventRecord.turn=9 UInt32
        EventRecord.user=5 String
        EventRecord.version=10 UInt64
        EventRecord.what=4 String
        EventState.events=2 Message EventRecord repeated
        EventState.forgotten=3 Message ForgottenEvents repeated
        EventState.open=4 String repeated
        EventState.version=1 UInt64
        ForgottenEvents.kind=1 UInt32
        ForgottenEvents.through=2 Fixed64
        Formation.cluster_id=1 Bytes
        Formation.members=2 Message Member repeated
        Formation.settings=3 Message ClusterSettings
        GroupReport.bytes=5 Int64
        GroupReport.commit=3 UInt64
        GroupReport.databases=50 Message DatabaseReport repeated
        GroupReport.empty_spaces=56 Message SpaceReport repeated
        GroupReport.expired_fields=53 Int64
        GroupReport.expired_keys=51 Int64
        GroupReport.feature_level=60 UInt32
        GroupReport.group=1 UInt32
        GroupReport.has_cut_readers=61 Bool
        GroupReport.is_settled=9 Bool
        GroupReport.keys=4 Int64
        GroupReport.keys_with_deadline=7 Int64
        GroupReport.largest_slots=62 Message HeavySlot repeated
        GroupReport.leader=10 UInt64
        GroupReport.replicas=6 Message ReplicaReport repeated
        GroupReport.settled_at=8 UInt64
        GroupReport.spaces=55 Message SpaceReport repeated
        GroupReport.swept_fields=54 Int64
        GroupReport.swept_keys=52 Int64
        GroupReport.term=2 UInt64
        GroupReport.transactions=12 UInt32
        GroupReport.waiting=13 UInt32
        HeavySlot.bytes=2 Int64
        HeavySlot.slot=1 UInt32
        Hello.echo=4 UInt64
        Hello.feature_level=16 UInt32
        Hello.formation=6 Message Formation
        Hello.is_answer=5 Bool
        Hello.is_forming=11 Bool
        Hello.is_passed_on=13 Bool
        Hello.is_sorting=8 Bool
        Hello.joins=12 Bool
        Hello.known=9 Message Member repeated
        Hello.level=17 Message NodeLevel
        Hello.map=14 Message ClusterMap
        Hello.not_yet=15 String
        Hello.peer_count=7 UInt32
        Hello.proposed=10 Bytes
        Hello.sender=1 Message Member
        Hello.settings=2 Message ClusterSettings
        Hello.token=3 UInt64
        HostedReplica.group=1 UInt32
        HostedReplica.is_given_up=3 Bool
        HostedReplica.replica=2 UInt64
        KeyPlace.length=2 Int32
        KeyPlace.prefix=3 String
        KeyPlace.start=1 Int32
        LibraryRecord.name=1 String
        LibraryRecord.text=2 Bytes
        LibraryState.changes=3 Fixed64 repeated
        LibraryState.libraries=2 Message LibraryRecord repeated
        LibraryState.version=1 UInt64
        LibraryUpdate.id=2 Fixed64
        LibraryUpdate.put=5 Message LibraryRecord repeated
        LibraryUpdate.removed=4 String repeated
        LibraryUpdate.removes_all=3 Bool
        LibraryUpdate.version=1 UInt64
        LogLanes.count=2 UInt32
        LogLanes.first=1 UInt32
        Manifest.configured_peers=5 String repeated
        Manifest.damage=20 String
        Manifest.feature_level=9 UInt32
        Manifest.format=1 UInt32
        Manifest.formation=3 Message Formation
        Manifest.has_joined=13 Bool
        Manifest.is_removed=14 Bool
        Manifest.lanes=21 Message LogLanes
        Manifest.map=4 Message ClusterMap
        Manifest.mark=6 Message DirectoryMark
        Manifest.newest_map=10 Message ClusterMap
        Manifest.others=8 Message DirectoryMark repeated
        Manifest.pending_rescue=18 Message PendingRescue
        Manifest.proposed=11 Message Formation
        Manifest.replicas=12 Message HostedReplica repeated
        Manifest.self=2 Message Member
        Manifest.skipped=7 UInt64
        Manifest.spoiled_states=16 Message SpoiledState repeated
        Manifest.takes_place=19 Bool
        Manifest.unwatched_start=22 Fixed64
        Member.address=2 String
        Member.id=1 UInt32
        Member.incarnation=3 Fixed64
        NodeLevel.is_held=4 Bool
        NodeLevel.node=1 UInt32
        NodeLevel.prepared=3 UInt32
        NodeLevel.supported=2 UInt32
        NodeLoad.began_us=1 UInt64
        NodeLoad.directed=8 UInt64
        NodeLoad.reads=3 UInt64 repeated
        NodeLoad.spanning=5 UInt64
        NodeLoad.told_us=2 UInt64
        NodeLoad.writes=4 UInt64 repeated
        NodeProblem.code=1 String
        NodeProblem.remedy=3 String
        NodeProblem.what=2 String
        NodeRecord.buffer_budget_bytes=10 Int64
        NodeRecord.first_generation=5 UInt32
        NodeRecord.is_replaced=9 Bool
        NodeRecord.member=1 Message Member
        NodeRecord.standing=4 Enum
        NodeRecord.system_replica=6 UInt64
        NodeRecord.told_weight=8 UInt32
        NodeRecord.told_zone=7 String
        NodeRecord.weight=3 UInt32
        NodeRecord.zone=2 String
        NodeReport.addresses=95 String repeated
        NodeReport.asks=15 Bool
        NodeReport.backup=27 Message BackupReport
        NodeReport.buffer_budget_bytes=71 Int64
        NodeReport.client_port=42 UInt32
        NodeReport.cluster_ms=10 Int64
        NodeReport.confirmed=22 Message GroupReport repeated
        NodeReport.disk_free_bytes=3 Int64
        NodeReport.disk_state=5 UInt32
        NodeReport.disk_total_bytes=26 Int64
        NodeReport.drained_move=91 UInt32
        NodeReport.engines=35 UInt32
        NodeReport.etcd_ports=56 Message EtcdPort repeated
        NodeReport.evicted_keys=33 Int64
        NodeReport.eviction_policy=32 UInt32
        NodeReport.fsync_p99_us=4 Int64
        NodeReport.is_disk_behind=30 Bool
        NodeReport.key_capacity_bytes=72 Int64
        NodeReport.known=14 Message DirectoryMark repeated
        NodeReport.led=7 Message GroupReport repeated
        NodeReport.level=17 Message NodeLevel
        NodeReport.library_version=31 UInt64
        NodeReport.load=25 Message NodeLoad
        NodeReport.makes_room=34 Bool
        NodeReport.map_version=19 UInt64
        NodeReport.mark=13 Message DirectoryMark
        NodeReport.max_memory_bytes=11 Int64
        NodeReport.memory_bytes=2 Int64
        NodeReport.other_levels=18 Message NodeLevel repeated
        NodeReport.problems=16 Message NodeProblem repeated
        NodeReport.replica_port=43 UInt32
        NodeReport.replicas=6 UInt32
        NodeReport.resp_cluster_port=8 UInt32
        NodeReport.sentinel_port=41 UInt32
        NodeReport.setting_version=40 UInt64
        NodeReport.spare_history_bytes=70 Int64
        NodeReport.standby=96 Message StandbyReport
        NodeReport.states=24 Message StateReport repeated
        NodeReport.sync_us=29 Int64
        NodeReport.takes_broadcasts=50 Bool
        NodeReport.takes_messages=28 Bool
        NodeReport.unix_ms=9 Int64
        NodeReport.user_version=82 UInt64
        NodeReport.version=1 String
        NodeReport.watched_ago_ms=12 UInt64
        NodeReport.weight=21 UInt32
        NodeReport.work_count=90 UInt64
        NodeReport.zone=20 String
        OrderedMove.copies=2 UInt64 repeated
        OrderedMove.ordered_ms=5 Int64
        OrderedMove.partition=1 UInt32
        OrderedMove.reason=4 UInt32
        OrderedMove.replaces=3 UInt64
        PartitionPlacement.founders=2 UInt64 repeated
        PartitionPlacement.replicas=1 UInt64 repeated
        PartitionSetback.failures=2 UInt32
        PartitionSetback.partition=1 UInt32
        PartitionSetback.retry_ms=3 Int64
        PendingRescue.groups=2 UInt32 repeated
        PendingRescue.revision=3 UInt64
        PendingRescue.spaces=4 String repeated
        PendingRescue.term=1 UInt64
        PermissionRecord.access=3 UInt32
        PermissionRecord.end=2 Bytes
        PermissionRecord.key=1 Bytes
        PlannedNode.id=1 UInt32
        PlannedNode.is_dead=5 Bool
        PlannedNode.is_leaving=4 Bool
        PlannedNode.weight=3 UInt32
        PlannedNode.zone=2 String
        ProxyHello.address=1 String
        ProxyHello.asks=2 Bool
        ProxyHello.drained_move=60 UInt32
        ProxyHello.events=3 UInt64
        ProxyHello.takes_broadcasts=50 Bool
        ProxyHello.takes_messages=4 Bool
        ReplicaReport.copied_bytes=5 UInt64
        ReplicaReport.is_active=3 Bool
        ReplicaReport.is_learner=4 Bool
        ReplicaReport.match=2 UInt64
        ReplicaReport.replica=1 UInt64
        ResizeRecord.former_counts=7 UInt32 repeated
        ResizeRecord.from=2 UInt32
        ResizeRecord.heavy=6 Message HeavySlot repeated
        ResizeRecord.id=1 UInt64
        ResizeRecord.max_slot_bytes=4 Int64
        ResizeRecord.moved_slots=5 UInt32
        ResizeRecord.to=3 UInt32
        RestoreRecord.details=5 String
        RestoreRecord.id=1 String
        RestoreRecord.keys=2 String
        RestoreRecord.source=4 String
        RestoreRecord.started_ms=3 Int64
        RoleRecord.name=1 String
        RoleRecord.permissions=2 Message PermissionRecord repeated
        SettingRecord.name=1 String
        SettingRecord.value=2 String
        SettingState.settings=2 Message SettingRecord repeated
        SettingState.site=3 Message SiteRecord
        SettingState.version=1 UInt64
        SiteRecord.copies_users=3 Bool
        SiteRecord.details=4 Bytes
        SiteRecord.is_standby=2 Bool
        SiteRecord.version=1 UInt64
        SlotSpan.first=1 UInt32
        SlotSpan.last=2 UInt32
        SnapshotHeader.configuration=4 Bytes
        SnapshotHeader.format=1 UInt32
        SnapshotHeader.index=2 UInt64
        SnapshotHeader.term=3 UInt64
        SpaceAccessRecord.is_private=2 Bool
        SpaceAccessRecord.keyspace=1 String
        SpaceAccessRecord.roles=3 Message RoleRecord repeated
        SpaceReport.bytes=7 Int64
        SpaceReport.compacted=3 Int64
        SpaceReport.has_alarm=11 Bool
        SpaceReport.history_bytes=8 Int64
        SpaceReport.is_compaction_off=10 Bool
        SpaceReport.keys=4 Int64
        SpaceReport.leases=6 Int64
        SpaceReport.name=1 String
        SpaceReport.quota_bytes=9 Int64
        SpaceReport.revision=2 Int64
        SpaceReport.versions=5 Int64
        SpoiledState.group=1 UInt32
        SpoiledState.through=2 UInt64
        StandbyReport.clock_skew_ms=6 SInt64
        StandbyReport.data_until_ms=3 Int64
        StandbyReport.lag_ms=4 Int64
        StandbyReport.primary=2 String
        StandbyReport.problem=5 String
        StandbyReport.state=1 UInt32
        StateReport.awaits_from=6 UInt64
        StateReport.checksum=4 Fixed64
        StateReport.group=1 UInt32
        StateReport.index=3 UInt64
        StateReport.is_indexing=8 Bool
        StateReport.is_loading=7 Bool
        StateReport.is_quarantined=5 Bool
        StateReport.replica=2 UInt64
        SurvivingReplica.configuration=6 Bytes
        SurvivingReplica.group=1 UInt32
        SurvivingReplica.keys=7 Int64
        SurvivingReplica.last_index=5 UInt64
        SurvivingReplica.last_term=4 UInt64
        SurvivingReplica.parcel=13 Message SlotSpan
        SurvivingReplica.replica=2 UInt64
        SurvivingReplica.revision=9 UInt64
        SurvivingReplica.slot_version=11 UInt32
        SurvivingReplica.slots=12 Message SlotSpan repeated
        SurvivingReplica.spaces=10 String repeated
        SurvivingReplica.term=3 UInt64
        SurvivingReplica.written_ms=8 UInt64
        Survivor.feature_level=5 UInt32
        Survivor.formation=3 Message Formation
        Survivor.map=4 Message ClusterMap
        Survivor.replicas=6 Message SurvivingReplica repeated
        Survivor.self=1 Message Member
        Survivor.start=2 Fixed64
        SystemCommand.bootstrap=1 Message Bootstrap
        SystemCommand.events=5 Message EventBatch
        SystemCommand.feature_level=2 UInt32
        SystemCommand.libraries=6 Message LibraryUpdate
        SystemCommand.map=3 Message ClusterMap
        SystemCommand.settings=40 Message SettingState
        SystemCommand.site_version=41 UInt64
        SystemCommand.user=4 Message UserUpdate
        SystemSnapshot.events=6 Message EventState
        SystemSnapshot.feature_level=3 UInt32
        SystemSnapshot.formation=1 Message Formation
        SystemSnapshot.libraries=7 Message LibraryState
        SystemSnapshot.map=2 Message ClusterMap
        SystemSnapshot.newest_map=4 Message ClusterMap
        SystemSnapshot.settings=40 Message SettingState
        SystemSnapshot.users=5 Message UserState
        UserRecord.ended_sessions=11 Int64 repeated
        UserRecord.keyspace=9 String
        UserRecord.max_bytes=6 Int64
        UserRecord.max_connections=7 Int32
        UserRecord.max_requests=5 Int64
        UserRecord.name=1 String
        UserRecord.password=4 String
        UserRecord.roles=10 String repeated
        UserRecord.rules=2 String repeated
        UserRecord.secrets=3 Message UserSecret repeated
        UserRecord.sessions_from_ms=8 Int64
        UserSecret.ends_ms=4 Int64
        UserSecret.hash=2 String
        UserSecret.made_ms=3 Int64
        UserSecret.name=1 String
        UserSecret.used_ms=5 Int64
        UserState.previous_session_key=4 Bytes
        UserState.recent_ids=7 Fixed64 repeated
        UserState.rotated_ms=5 Int64
        UserState.session_key=3 Bytes
        UserState.spaces=6 Message SpaceAccessRecord repeated
        UserState.users=2 Message UserRecord repeated
        UserState.version=1 UInt64
        UserUpdate.ends_sessions=6 Bool
        UserUpdate.id=7 Fixed64
        UserUpdate.removed=3 String
        UserUpdate.removed_roles=9 String repeated
        UserUpdate.rotated_ms=5 Int64
        UserUpdate.session_key=4 Bytes
        UserUpdate.space=8 Message SpaceAccessRecord
        UserUpdate.user=2 Message UserRecord
        UserUpdate.version=1 UInt64
        Welcome.feature_level=3 UInt32
        Welcome.formation=1 Message Formation
        Welcome.is_map_only=60 Bool
        Welcome.libraries=5 Message LibraryState
        Welcome.map=2 Message ClusterMap
        Welcome.settings=40 Message SettingState
        Welcome.users=4 Message UserState
        WishedPartition.nodes=1 UInt32 repeated
        WishedPlacement.nodes=2 Message PlannedNode repeated
        WishedPlacement.partitions=4 Message WishedPartition repeated
        WishedPlacement.replicas=3 UInt32
        WishedPlacement.version=1 Int64
        """;

    [Fact]
    public void Field_numbers_and_types_are_frozen()
    {
        IEnumerable<string> fields = ControlReflection.Descriptor.MessageTypes
            .SelectMany(message => message.Fields.InDeclarationOrder())
            .Select(Describe)
            .Order(StringComparer.Ordinal);

        Assert.Equal(Frozen.ReplaceLineEndings("\n"), string.Join('\n', fields));
    }

    /// <summary>Programs that know no such format refuse the directory by it: a failure here is never fixed by changing the expectation.</summary>
    [Fact]
    public void The_manifest_of_a_directory_that_is_prepared_for_level_one_is_frozen()
    {
        var manifest = new Manifest { Format = 2, Self = new Member { Id = 3, Address = "a:1", Incarnation = 0x0102 }, FeatureLevel = 1 };
        byte[] stored = Convert.FromHexString("0802" + "1210" + "0803" + "1203613A31" + "190201000000000000" + "4801");
        Assert.Equal(stored, manifest.ToByteArray());
        Assert.Equal(manifest, Manifest.Parser.ParseFrom(stored));
    }

    /// <summary>A node that overlooked such a mark would trust a snapshot of a wrong state.</summary>
    [Fact]
    public void The_marks_of_states_that_differed_are_frozen()
    {
        var manifest = new Manifest
        {
            Format = 2,
            SpoiledStates = { new SpoiledState { Group = 7, Through = 300 }, new SpoiledState { Group = 8, Through = ulong.MaxValue } },
        };
        byte[] stored = Convert.FromHexString("0802" + "820105" + "0807" + "10AC02" + "82010D" + "0808" + "10FFFFFFFFFFFFFFFFFF01");
        Assert.Equal(stored, manifest.ToByteArray());
        Assert.Equal(manifest, Manifest.Parser.ParseFrom(stored));
    }

    private static string Describe(FieldDescriptor field) =>
        $"{field.ContainingType.Name}.{field.Name}={field.FieldNumber} {field.FieldType}"
        + (field.FieldType == FieldType.Message ? $" {field.MessageType.Name}" : "")
        + (field.IsRepeated ? " repeated" : "");
}
