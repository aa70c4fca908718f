using System.Globalization;
using System.Text;
using System.Text.Json;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Which requests of the native protocol operators may have to account for, and in what words.</summary>
public static class RequestAudit
{
    /// <summary>What a request does; null for one that nobody asks about later.</summary>
    public static Deed? Describe(in Request request) => request.Operation switch
    {
        Operation.Place => new Deed("cluster", Encoding.UTF8.GetString(request.Value), Read(request.Value, PlacementJson.Default.PlacementChange) is { } change ? SentenceOf(change) : null),
        Operation.Move => DescribeMove(request),
        Operation.SetUser => Read(request.Value, UserJson.Default.UserChange) is { } change ? Describe(change) : new Deed("user", "?", null),
        Operation.SetLibraries => Read(request.Value, LibraryJson.Default.LibraryChange) is { } change ? Describe(change) : new Deed("function", "?", null),
        Operation.SetSetting => DescribeSetting(Encoding.UTF8.GetString(request.Key), Encoding.UTF8.GetString(request.Value)),
        Operation.Clear when IsFirst(request) => DescribeClear(request.Key),
        Operation.Flush when IsFirst(request) => DescribeFlush("flush"),
        Operation.Call when request.IsOnSpace() => DescribeSpaceCall(request),
        _ => null,
    };

    /// <summary>A change of a user. Nothing of it is secret but what is not said here.</summary>
    public static Deed Describe(UserChange change) => change is { Kind: UserChangeKind.SpaceAccess, Space: { } inSpace }
        ? SpaceAccessAudit.Describe(change.Name, inSpace)
        : new("user", $"{change.Kind} {change.Name}".TrimEnd(), SentenceOf(change));

    /// <summary>A change of the libraries of functions.</summary>
    public static Deed Describe(LibraryChange change)
    {
        string loaded = string.Join(", ", change.Put.Select(library => Deed.Quote(library.Name)));
        string removed = change.RemovesAll ? "all others" : string.Join(", ", change.Removed.Select(Deed.Quote));
        return new Deed("function", $"{loaded} {removed}".Trim(), (loaded, removed) switch
        {
            ("", "all others") => "All function libraries were removed",
            ("", _) => $"The function library {removed} was removed",
            (_, "") => $"The function library {loaded} was loaded",
            _ => $"The function library {loaded} was loaded, replacing {removed}",
        });
    }

    /// <summary>A change of a setting for the whole cluster.</summary>
    public static Deed DescribeSetting(string name, string value) =>
        new("cluster", $"{name} {value}", $"The setting {Deed.Quote(name)} was set to {Deed.Quote(value)}");

    /// <summary>A deletion of all keys with a prefix.</summary>
    public static Deed DescribeClear(ReadOnlySpan<byte> prefix)
    {
        string text = Encoding.UTF8.GetString(prefix);
        return text.Length == 0 ? new Deed("clear", text, "All keys were deleted")
            : Deed.Naming("clear", text, ("All keys with the prefix ", text, " were deleted"), prefix: text);
    }

    /// <summary>A deletion of all keys at once.</summary>
    /// <param name="command">What it is called where it was asked.</param>
    public static Deed DescribeFlush(string command) => new("flush", command, "All keys were flushed");

    /// <summary>What is about all partitions comes to each of them, and a deletion in steps: that is one event.</summary>
    private static bool IsFirst(in Request request) => request.Partition.Value == 0 && request.Revision.Value == 0;

    private static Deed? DescribeSpaceCall(in Request request)
    {
        (string action, string? done) = CallBody.FunctionOf(request.Value) switch
        {
            Function.SpacePublish => ("import", "was imported"),
            Function.SpaceBump => ("bump", "had its revision raised"),
            Function.SpaceRemove => ("remove", "was removed"),
            _ => ("", null),
        };
        return done is not null && SpaceName.OfKey(request.Key) is { } space
            ? Deed.Naming("etcd", $"{action} {space}", ("The etcd keyspace ", space.ToString(), $" {done}"), prefix: "")
            : null;
    }

    private static Deed DescribeMove(in Request request)
    {
        (ulong from, long to) = (request.Revision.Value, request.Argument);
        return new Deed(
            "cluster",
            string.Create(CultureInfo.InvariantCulture, $"partition {request.Partition} from node {from} to node {to}"),
            string.Create(CultureInfo.InvariantCulture,
                $"Partition {request.Partition}: requested "
                + $"{(from == (ulong)to ? $"a leader transfer to node {to}" : $"a move from node {from} to node {to}")}"));
    }

    private static string? SentenceOf(PlacementChange change) => change switch
    {
        { IsDryRun: true } => null,
        { Kind: PlacementChangeKind.AddNode } => $"A node at {Deed.Quote(change.Address ?? "")} was allowed to join",
        { Kind: PlacementChangeKind.RemoveNode } => $"Permanent removal of node {change.Node} was requested",
        { Kind: PlacementChangeKind.DrainNode } => $"Draining of node {change.Node} was requested",
        { Kind: PlacementChangeKind.KeepNode } => $"Node {change.Node} was returned to service, so it can hold replicas",
        { Kind: PlacementChangeKind.ReplaceNode } => $"Replacement of node {change.Node} with an empty data directory was allowed",
        { Kind: PlacementChangeKind.UpdateNode } => $"The zone or weight of node {change.Node} was changed",
        { Kind: PlacementChangeKind.Pause } => "Replica moves were paused",
        { Kind: PlacementChangeKind.Resume } => "Replica moves were resumed",
        { Kind: PlacementChangeKind.ScheduleBackups } => "The backup schedule was changed",
        { Kind: PlacementChangeKind.BeginRestore or PlacementChangeKind.EndRestore } => "The list of unfinished restores was changed",
        { Kind: PlacementChangeKind.PlaceLeaders } => $"The leader mode was set to {change.Leaders?.ToString().ToLowerInvariant()}",
        { Kind: PlacementChangeKind.RaiseValueLimit } => $"The limit for values was raised to {change.MaxValueBytes} bytes",
        { Kind: PlacementChangeKind.Resize, IsAuto: true } => "The wanted number of partitions was set to auto",
        { Kind: PlacementChangeKind.Resize } => $"The wanted number of partitions was set to {change.Partitions}",
        { Kind: PlacementChangeKind.ChangeReplicas } => $"The wanted number of replicas was set to {change.Replicas}",
        { Name.Length: > 0 } => $"The cluster was named {Deed.Quote(change.Name)}",
        { Label.Length: > 0 } => $"The cluster was labelled {Deed.Quote(change.Label)}",
        _ => "The cluster's name or label was removed",
    };

    private static string SentenceOf(UserChange change)
    {
        string name = Deed.Quote(change.Name);
        string user = $"User {name}";
        return change switch
        {
            { Kind: UserChangeKind.RotateSessionKey } => "The key that signs console sessions was rotated",
            { Kind: UserChangeKind.EndSessions } => "All console sessions were ended, and the key that signs them was replaced",
            { Kind: UserChangeKind.LogOut } => $"A console session of user {name} was ended",
            { Kind: UserChangeKind.Add } => $"{user} was added",
            { Kind: UserChangeKind.Remove } => $"{user} was removed",
            { AddSecrets.Count: > 0, Rules.Count: 0 } => $"{user} was given a new secret",
            { RemoveSecrets.Count: > 0, Rules.Count: 0 } => $"A secret of user {name} was revoked",
            { Password: not null, Rules.Count: 0 } => $"The console password of user {name} was changed or removed",
            { Kind: UserChangeKind.Set } when change.Rules.Any(rule => rule is ['#', .. var hash] && PasswordHash.Read(hash) is not null) =>
                $"{user} was given a short password, which is easier to guess than one from ACL GENPASS",
            { Kind: UserChangeKind.Set } => $"{user} was created or updated",
            _ => $"{user} was changed",
        };
    }

    private static T? Read<T>(ReadOnlySpan<byte> json, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
