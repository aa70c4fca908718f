using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Rest.Backups;
using Holdfast.Rest.Batches;
using Holdfast.Rest.Bulk;
using Holdfast.Rest.Clearing;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Commands;
using Holdfast.Rest.Diagnostics;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Listing;
using Holdfast.Rest.Locks;
using Holdfast.Rest.Metrics;
using Holdfast.Rest.OpenApi;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Sessions;
using Holdfast.Rest.Spaces;
using Holdfast.Rest.Standby;
using Holdfast.Rest.Streaming;
using Holdfast.Rest.Users;
using Holdfast.Rest.Watching;

namespace Holdfast.Rest.Routing;

/// <summary>Which resource stands at which path, as the contract lists them.</summary>
internal sealed partial class ResourceTable
{
    private const string Get = "GET";
    private const string Head = "HEAD";
    private const string Put = "PUT";
    private const string Post = "POST";
    private const string Patch = "PATCH";
    private const string Delete = "DELETE";

    private static readonly Right Read = Right.To(Operation.Get, Operation.Measure);
    private static readonly Right Place = Right.To(Operation.Place);

    private readonly IRequestGate _gate;
    private readonly Resource _key;
    private readonly Resource _lock;
    private readonly Dictionary<string, Resource> _fixed = new(StringComparer.Ordinal);
    private readonly List<(string Path, string[] Pattern, Resource Resource)> _patterns = [];

    public ResourceTable(
        IRequestGate gate,
        KeyReads reads,
        KeyWrites writes,
        ListingCalls listing,
        CountCalls counts,
        ClearCalls clears,
        LockCalls locks,
        BatchCalls batches,
        SetCalls sets,
        BulkReads bulkReads,
        CommandCalls commands,
        StreamCalls streams,
        ClusterCalls cluster,
        ClusterUpdateCalls updates,
        EventCalls events,
        SettingsCalls settings,
        LoadCalls load,
        SlowCalls slow,
        TrafficCalls traffic,
        MemoryCalls memory,
        MetricsCalls metrics,
        PlacementCalls placement,
        NodeCalls nodes,
        OperationCalls operations,
        UserCalls users,
        SessionCalls sessions,
        BackupCalls backups,
        StandbyCalls standby,
        KeyspaceAccessCalls keyspaceAccess,
        KeyspaceCalls keyspaces,
        WatchCalls watches,
        OpenApiCalls openApi)
    {
        _gate = gate;
        _key = Brief(
            new Verb(Get, Read, Serving(reads.GetAsync), KeyDocs.Get),
            new Verb(Head, Read, Serving(reads.GetAsync), KeyDocs.Get),
            new Verb(Put, Right.To(Operation.Put), Serving(writes.PutAsync), KeyDocs.Put, IsWrite: true),
            new Verb(Post, Right.To(Operation.Append, Operation.Increment), Serving(writes.PostAsync), KeyDocs.Post, IsWrite: true),
            new Verb(Delete, Right.To(Operation.Delete), Serving(writes.DeleteAsync), KeyDocs.Delete, IsWrite: true));
        _fixed[Paths.Locks] = _lock = new Resource(
            new Verb(Get, Read, Serving(locks.ShowAsync), LockDocs.Show),
            new Verb(Head, Read, Serving(locks.ShowAsync), LockDocs.Show),
            new Verb(Post, Right.To(Function.Lock), Serving(locks.AcquireAsync), LockDocs.Acquire, IsWrite: true),
            new Verb(Put, Right.To(Function.Renew), Serving(locks.RenewAsync), LockDocs.Renew, IsWrite: true),
            new Verb(Delete, Right.To(Function.Unlock), Serving(locks.ReleaseAsync), LockDocs.Release, IsWrite: true));
        AddKeys(reads, writes, listing, counts, clears);
        AddMany(batches, sets, bulkReads);
        AddCommands(commands);
        _fixed["/v1/subscribe"] = new Resource(new Verb(Get, Right.Subscribe, Serving(streams.SubscribeAsync), StreamDocs.Subscribe));
        _fixed["/v1/monitor"] = new Resource(new Verb(Get, Right.Monitor, Serving(streams.MonitorAsync), StreamDocs.Monitor));
        AddCluster(cluster, updates, events);
        _fixed["/v1/settings"] = Readable(Right.Info, settings.ShowAsync, ClusterDocs.Settings);
        _fixed["/v1/cluster/load"] = Readable(Right.Info, load.LoadAsync, ClusterDocs.Load);
        _fixed["/v1/slow"] = Readable(Right.Info, slow.ListAsync, ClusterDocs.Slow);
        AddDiagnostics(traffic, memory);
        _fixed["/metrics"] = Readable(Right.Info, metrics.NodeAsync, MetricsDocs.Node);
        _fixed["/metrics/partitions"] = Readable(Right.Info, metrics.PartitionsAsync, MetricsDocs.Partitions);
        AddPattern("/v1/cluster/partitions/{partition}/leader", new Verb(Post, Right.To(Operation.Move), Serving(placement.LeadAsync), ClusterDocs.Lead, IsWrite: true));
        AddPattern("/v1/cluster/partitions/{partition}/move", new Verb(Post, Right.To(Operation.Move), Serving(placement.MoveAsync), ClusterDocs.Move, IsWrite: true));
        AddNodes(cluster, nodes);
        AddOperations(operations);
        AddUsers(users, sessions);
        AddBackups(backups);
        AddStandby(standby);
        AddKeyspaceAccess(keyspaceAccess);
        AddKeyspaces(keyspaces);
        _fixed["/v1/watch"] = new Resource(new Verb(Get, Right.To(Operation.Changes), watches.WatchAsync, WatchDocs.Watch));
        _fixed["/openapi/v1.json"] = Readable(Right.Info, openApi.DescribeAsync, OpenApiDocs.Describe);
        openApi.Routes = All;
    }

    /// <summary>Everything that there is, by its path; a name in braces stands for one segment, and a key for all that follow.</summary>
    public IEnumerable<(string Path, Resource Resource)> All =>
    [
        (Paths.KeyPrefix + "{key}", _key),
        (Paths.LockPrefix + "{key}", _lock),
        .. _fixed.Select(static entry => (entry.Key, entry.Value)),
        .. _patterns.Select(static entry => (entry.Path, entry.Resource)),
    ];

    /// <summary>What stands at a raw path; null when nothing does.</summary>
    public Resource? Find(string path)
    {
        if (Paths.FindKey(path) is { } start)
        {
            return start == Paths.KeyPrefix.Length ? _key : _lock;
        }

        return _fixed.TryGetValue(path, out Resource? resource)
            ? resource
            : _patterns.Find(entry => Matches(entry.Pattern, path)).Resource;
    }

    private void AddKeys(KeyReads reads, KeyWrites writes, ListingCalls listing, CountCalls counts, ClearCalls clears)
    {
        Handler read = call => call.Query.Has("key") ? reads.GetAsync(call)
            : call.Query.Has(CountCalls.Parameter) ? counts.CountAsync(call)
            : listing.ListAsync(call);
        Handler remove = call => call.Query.Has("key") ? writes.DeleteAsync(call) : clears.ClearAsync(call);
        var readOrList = Right.To(Operation.Get, Operation.Measure, Operation.List);
        _fixed[Paths.Keys] = new Resource(
            new Verb(Get, readOrList, Serving(read), KeyDocs.GetMany),
            new Verb(Head, readOrList, Serving(read), KeyDocs.GetMany),
            new Verb(Put, Right.To(Operation.Put), Serving(writes.PutAsync), KeyDocs.Put, IsWrite: true),
            new Verb(Post, Right.To(Operation.Append, Operation.Increment), Serving(writes.PostAsync), KeyDocs.Post, IsWrite: true),
            new Verb(Delete, Right.DeleteMany, Serving(remove), KeyDocs.DeleteMany, IsWrite: true));
        _fixed["/get"] = Brief(new Verb(Get, Read, Serving(reads.GetAsync), KeyDocs.Get), new Verb(Head, Read, Serving(reads.GetAsync), KeyDocs.Get));
        _fixed["/put"] = Brief(new Verb(Post, Right.To(Operation.Put), Serving(writes.PutShortAsync), KeyDocs.PutShort, IsWrite: true));
        _fixed["/append"] = Brief(new Verb(Post, Right.To(Operation.Append), Serving(writes.AppendShortAsync), KeyDocs.AppendShort, IsWrite: true));
    }

    private void AddMany(BatchCalls batches, SetCalls sets, BulkReads reads)
    {
        var ofBatch = Right.To(Operation.Get, Operation.Check, Operation.Put, Operation.Append, Operation.Increment, Operation.Delete);
        _fixed["/v1/batch"] = new Resource(new Verb(Post, ofBatch, Serving(batches.BatchAsync), BatchDocs.Batch, IsWrite: true));
        _fixed["/set"] = new Resource(
            new Verb(Post, Right.To(Operation.Put), Serving(sets.SetAsync), BulkDocs.Set, IsWrite: true),
            new Verb(Put, Right.To(Operation.Put), Serving(sets.SetAsync), BulkDocs.Set, IsWrite: true));
        _fixed["/fetch"] = new Resource(new Verb(Post, Right.To(Operation.Get), Serving(reads.FetchAsync), BulkDocs.Fetch));
        _fixed["/query"] = new Resource(new Verb(Post, Right.To(Operation.Measure), Serving(reads.QueryAsync), BulkDocs.Query));
    }

    private void AddCommands(CommandCalls commands)
    {
        void Add(string path, Handler handler, CallDoc doc) =>
            _fixed[Paths.Commands + path] = new Resource(new Verb(Post, Right.OfEveryUser, Serving(handler), doc, IsWrite: true) { TellsError = true });
        Add("", commands.CommandAsync, CommandDocs.Command);
        Add("/pipeline", commands.PipelineAsync, CommandDocs.Pipeline);
        Add("/multi-exec", commands.TransactionAsync, CommandDocs.Transaction);
    }

    private void AddCluster(ClusterCalls cluster, ClusterUpdateCalls updates, EventCalls events)
    {
        _fixed["/v1/cluster"] = new Resource(
            new Verb(Get, Right.Info, cluster.ClusterAsync, ClusterDocs.Cluster),
            new Verb(Head, Right.Info, cluster.ClusterAsync, ClusterDocs.Cluster),
            new Verb(Patch, Place, Serving(updates.UpdateAsync), ClusterDocs.Update, IsWrite: true));
        _fixed["/v1/events"] = Readable(Right.Info, events.ListAsync, ClusterDocs.Events);
        _fixed["/v1/cluster/partitions"] = Readable(Right.Info, cluster.PartitionsAsync, ClusterDocs.Partitions);
        _fixed["/health/live"] = Readable(Right.OfAnybody, cluster.LiveAsync, ClusterDocs.Live);
        _fixed["/health/ready"] = Readable(Right.OfAnybody, cluster.ReadyAsync, ClusterDocs.Ready);
    }

    private void AddDiagnostics(TrafficCalls traffic, MemoryCalls memory)
    {
        _fixed["/v1/traffic"] = new Resource(new Verb(Get, Right.Info, traffic.TrafficAsync, DiagnosticDocs.Traffic));
        _fixed["/v1/hotkeys"] = new Resource(new Verb(Get, Right.HotKeys, Serving(traffic.HotKeysAsync), DiagnosticDocs.HotKeys));
        _fixed["/v1/memory"] = new Resource(new Verb(Get, Right.Memory, Serving(memory.AnalyzeAsync), DiagnosticDocs.Memory));
    }

    private void AddNodes(ClusterCalls cluster, NodeCalls nodes)
    {
        _fixed["/v1/cluster/nodes"] = new Resource(
            new Verb(Get, Right.Info, cluster.NodesAsync, ClusterDocs.Nodes),
            new Verb(Head, Right.Info, cluster.NodesAsync, ClusterDocs.Nodes),
            new Verb(Post, Place, Serving(nodes.AddAsync), ClusterDocs.AddNode, IsWrite: true));
        AddPattern(
            "/v1/cluster/nodes/{node}",
            new Verb(Delete, Place, Serving(nodes.RemoveAsync), ClusterDocs.RemoveNode, IsWrite: true),
            new Verb(Patch, Place, Serving(nodes.UpdateAsync), ClusterDocs.UpdateNode, IsWrite: true));
        AddPattern("/v1/cluster/nodes/{node}/drain", new Verb(Post, Place, Serving(nodes.Ask(PlacementChangeKind.DrainNode)), ClusterDocs.Drain, IsWrite: true));
        AddPattern("/v1/cluster/nodes/{node}/keep", new Verb(Post, Place, Serving(nodes.Ask(PlacementChangeKind.KeepNode)), ClusterDocs.Keep, IsWrite: true));
        AddPattern("/v1/cluster/nodes/{node}/replace", new Verb(Post, Place, Serving(nodes.Ask(PlacementChangeKind.ReplaceNode)), ClusterDocs.Replace, IsWrite: true));
    }

    private void AddOperations(OperationCalls operations)
    {
        _fixed["/v1/cluster/operations"] = Readable(Right.Info, operations.ListAsync, ClusterDocs.Operations);
        AddPattern(
            "/v1/cluster/operations/{operation}",
            new Verb(Get, Right.Info, operations.ShowAsync, ClusterDocs.ShowOperation),
            new Verb(Head, Right.Info, operations.ShowAsync, ClusterDocs.ShowOperation),
            new Verb(Delete, Place, Serving(operations.CancelAsync), ClusterDocs.Cancel, IsWrite: true));
        _fixed["/v1/cluster/moves"] = Readable(Right.Info, operations.MovesAsync, ClusterDocs.Moves);
        _fixed["/v1/cluster/moves/pause"] = new Resource(new Verb(Post, Place, Serving(operations.Ask(PlacementChangeKind.Pause)), ClusterDocs.Pause, IsWrite: true));
        _fixed["/v1/cluster/moves/resume"] = new Resource(new Verb(Post, Place, Serving(operations.Ask(PlacementChangeKind.Resume)), ClusterDocs.Resume, IsWrite: true));
    }

    private void AddUsers(UserCalls users, SessionCalls sessions)
    {
        var change = Right.To(Operation.SetUser);
        _fixed["/v1/users"] = new Resource(
            new Verb(Get, Right.Users, Serving(users.ListAsync), UserDocs.List), new Verb(Head, Right.Users, Serving(users.ListAsync), UserDocs.List), new Verb(Post, change, Serving(users.AddAsync), UserDocs.Add, IsWrite: true));
        AddPattern(
            "/v1/users/{user}",
            new Verb(Get, Right.Users, Serving(users.ShowAsync), UserDocs.Show),
            new Verb(Head, Right.Users, Serving(users.ShowAsync), UserDocs.Show),
            new Verb(Patch, change, Serving(users.UpdateAsync), UserDocs.Update, IsWrite: true),
            new Verb(Delete, Right.RemoveUser, Serving(users.RemoveAsync), UserDocs.Remove, IsWrite: true));
        AddPattern("/v1/users/{user}/secrets", new Verb(Post, change, Serving(users.AddSecretAsync), UserDocs.AddSecret, IsWrite: true));
        AddPattern("/v1/users/{user}/secrets/{secret}", new Verb(Delete, change, Serving(users.RemoveSecretAsync), UserDocs.RemoveSecret, IsWrite: true));
        _fixed["/v1/session"] = new Resource(
            new Verb(Get, Right.OfEveryUser, sessions.ShowAsync, SessionDocs.Show),
            new Verb(Post, Right.OfAnybody, Serving(sessions.BeginAsync), SessionDocs.Begin),
            new Verb(Delete, Right.OfAnybody, Serving(sessions.EndAsync), SessionDocs.End));
        _fixed["/v1/sessions"] = new Resource(
            new Verb(Delete, change, Serving(users.EndSessionsAsync), UserDocs.EndSessions, IsWrite: true));
        _fixed["/v1/session/token"] = new Resource(new Verb(Post, Right.OfEveryUser, Serving(sessions.PassAsync), SessionDocs.Pass));
        _fixed["/v1/session/password"] = new Resource(
            new Verb(Post, Right.OfEveryUser, Serving(sessions.ChangePasswordAsync), SessionDocs.ChangePassword, IsWrite: true));
    }

    private void AddBackups(BackupCalls backups)
    {
        _fixed["/v1/backups"] = new Resource(
            new Verb(Get, Right.Backup, Serving(backups.ListAsync), BackupDocs.List),
            new Verb(Head, Right.Backup, Serving(backups.ListAsync), BackupDocs.List),
            new Verb(Post, Right.Backup, Serving(backups.TakeAsync), BackupDocs.Take),
            new Verb(Patch, Place, Serving(backups.ScheduleAsync), BackupDocs.Schedule, IsWrite: true));
        _fixed["/v1/restore"] = new Resource(
            new Verb(Post, Right.Restore, Serving(backups.RestoreAsync), BackupDocs.Restore, IsWrite: true),
            new Verb(Delete, Right.Restore, Serving(backups.AbandonAsync), BackupDocs.Abandon, IsWrite: true));
    }

    private void AddStandby(StandbyCalls standby)
    {
        void Add(string path, Right right, Handler handler, CallDoc doc, bool isWrite = true) =>
            _fixed["/v1/standby" + path] = new Resource(new Verb(Post, right, Serving(handler), doc, isWrite));
        _fixed["/v1/standby"] = new Resource(
            new Verb(Get, Right.Info, Serving(standby.ShowAsync), StandbyDocs.Show),
            new Verb(Head, Right.Info, Serving(standby.ShowAsync), StandbyDocs.Show),
            new Verb(Put, Right.ChangeSite, Serving(standby.FollowAsync), StandbyDocs.Follow, IsWrite: true));
        Add("/switchover", Right.ChangeSite, standby.SwitchOverAsync, StandbyDocs.SwitchOver);
        Add("/promote", Right.ChangeSite, standby.PromoteAsync, StandbyDocs.Promote);
        _fixed["/v1/standby/link"] = Readable(Right.Link, Serving(standby.DescribeAsync), StandbyDocs.Describe);
        Add("/link/changes", Right.Link, standby.ReadAsync, StandbyDocs.Read, isWrite: false);
        Add("/link/yield", Right.Link, standby.YieldAsync, StandbyDocs.Yield);
    }

    private void AddKeyspaceAccess(KeyspaceAccessCalls access) => AddPattern(
        "/v1/etcd/{keyspace}/access",
        new Verb(Get, Right.Users, Serving(access.ShowAsync), KeyspaceAccessCalls.ShowDoc),
        new Verb(Patch, Right.To(Operation.SetUser), Serving(access.ChangeAsync), KeyspaceAccessCalls.ChangeDoc, IsWrite: true));

    private void AddKeyspaces(KeyspaceCalls keyspaces)
    {
        void Add(string path, string method, Function function, Handler handler, CallDoc doc) =>
            AddPattern("/v1/etcd/{keyspace}" + path, new Verb(method, Right.To(function), Serving(handler), doc, IsWrite: true));
        _fixed["/v1/etcd"] = Readable(Right.Info, keyspaces.ListAsync, KeyspaceDocs.List);
        Add("", Delete, Function.SpaceRemove, keyspaces.RemoveAsync, KeyspaceDocs.Remove);
        Add("/bump", Post, Function.SpaceBump, keyspaces.BumpAsync, KeyspaceDocs.Bump);
        Add("/import", Post, Function.SpaceImport, keyspaces.ImportAsync, KeyspaceDocs.Import);
    }

    private void AddPattern(string path, params Verb[] verbs) => _patterns.Add((path, Named().Split(path), new Resource(verbs)));

    private static Resource Brief(params Verb[] verbs) => new([.. verbs.Select(static verb => verb with { IsBrief = true })]);

    private static Resource Readable(Right needs, Handler handler, CallDoc doc) => new(new Verb(Get, needs, handler, doc), new Verb(Head, needs, handler, doc));

    /// <summary>What needs the keyspace waits for the node to know its partitions.</summary>
    private Handler Serving(Handler handler) => call => _gate.PartitionCount == 0
        ? new(Problem.Of(FaultCode.Starting, "The node has not joined its cluster yet."))
        : handler(call);

    [GeneratedRegex(@"\{\w+\}", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Named();

    /// <summary>Whether a path is what stands around the names of a pattern, with one segment for each of them.</summary>
    private static bool Matches(string[] pattern, ReadOnlySpan<char> path)
    {
        foreach (string part in pattern.AsSpan()[..^1])
        {
            if (!path.StartsWith(part, StringComparison.Ordinal))
            {
                return false;
            }

            path = path[part.Length..];
            int end = path.IndexOf('/');
            if (path.IsEmpty || end == 0)
            {
                return false;
            }

            path = end < 0 ? [] : path[end..];
        }

        return path.SequenceEqual(pattern[^1]);
    }
}
