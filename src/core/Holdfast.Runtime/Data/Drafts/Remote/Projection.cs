using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>
/// Replaces the remote keys of one operation with the parts that it needs, so that it can run here. A destination needs no content.
/// An intersection or difference needs only the members that also occur in its smallest or first source, and ZRANGESTORE only its range.
/// A geo search needs only the places that it finds, and a RENAME or COPY that fails because its destination exists needs nothing.
/// A count with a LIMIT needs only so many common members (<see cref="CommonMembers"/>).
/// </summary>
internal static class Projection
{
    /// <summary>The leader can pause between two requests.</summary>
    public const int MembersPerRequest = 4_096;

    private static readonly byte[][] WholeRange = ["0"u8.ToArray(), "-1"u8.ToArray()];

    /// <summary>Returns the keys that need <see cref="Workspace.EndProjection"/> after the operation.</summary>
    /// <param name="workspace">The draft.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="keys">Its keys.</param>
    /// <param name="call">If not null, the call that has the operation's effect on those parts.</param>
    /// <param name="wholeCounts">The real sizes of the replaced sources. They decide in which order scores are added and rounded.</param>
    public static List<ScriptKey> Begin(
        Workspace workspace, in Request operation, ScriptKey[] keys, out byte[]? call, out Dictionary<byte[], long>? wholeCounts)
    {
        (call, wholeCounts) = (null, null);
        List<ScriptKey> sources = [];
        List<ScriptKey> destinations = [];
        for (int i = 0; i < keys.Length; i++)
        {
            (KeyRoles.IgnoresContent(operation, i) ? destinations : sources).Add(keys[i]);
        }

        List<(ScriptKey Key, List<byte[]>? Calls)> parts =
        [
            .. destinations.Except(sources).Where(key => workspace.IsRemote(key) && !key.Remote!.HasWritten)
                .Select(static key => (key, (List<byte[]>?)null)),
        ];
        Function function = KeyRoles.FunctionOf(operation);
        if (sources.Exists(workspace.IsRemote) && CommonMembers.TryFind(workspace, operation, sources) is { } common)
        {
            // ZINTERCARD takes sets too.
            parts.AddRange(sources.Distinct().Where(workspace.IsRemote).Select(key => (key, (List<byte[]>?)
                [.. common.Chunk(MembersPerRequest).Select(chunk => KeyContent.Call(Function.SAdd, [key.Name, .. chunk]))])));
        }
        else if (sources.Exists(workspace.IsRemote) && (KeyRoles.IsIntersection(function) || KeyRoles.IsDifference(function)))
        {
            ScriptKey driver = KeyRoles.IsDifference(function) ? sources[0] : sources.MinBy(key => workspace.Measure(key.Name).Count)!;
            long count = workspace.Measure(driver.Name).Count;

            // A remote driver is fetched, so this run will be discarded.
            List<byte[]> members = workspace.IsRemote(driver) ? [] : MembersOf(workspace, driver);
            foreach (ScriptKey key in sources.Except([driver, .. destinations]).Where(workspace.IsRemote))
            {
                if (workspace.Measure(key.Name).Count is var whole && whole >= count)
                {
                    parts.Add((key, CallsToBuild(workspace, function, key, members)));
                    (wholeCounts ??= new(BytesComparer.Instance))[key.Name] = whole;
                }
            }
        }
        else if (function == Function.ZRangeStore && keys is [var destination, var source] && source != destination
            && workspace.IsRemote(source) && TryBuildRange(workspace, source, operation, out List<byte[]>? range))
        {
            parts.Add((source, range));
            call = range is null ? null : KeyContent.CallOnKeys(function, keys: 2, [destination.Name, source.Name, .. WholeRange]);
        }
        else if (KeyRoles.IsGeoStore(function) && sources is [var places] && !destinations.Contains(places) && workspace.IsRemote(places)
            && TryBuildPlaces(workspace, places, operation, out List<byte[]>? found))
        {
            parts.Add((places, found));
        }
        else if (operation.Flags.HasFlag(RequestFlags.IfDestinationAbsent) && sources is [var original] && workspace.IsRemote(original)
            && (Exists(workspace, destinations[0]) || destinations[0].Remote is { IsMissed: true })
            && workspace.Measure(original.Name).Type is not null)
        {
            parts.Add((original, null));
        }

        parts.ForEach(part => workspace.Project(part.Key, part.Calls));
        return parts.ConvertAll(static part => part.Key);
    }

    // Unlike a measurement, this uses the content, and so notices a hash whose last field has expired since it was fetched.
    private static bool Exists(Workspace workspace, ScriptKey key) =>
        workspace.Call(Function.Exists, key.Name) is { Fault: FaultCode.None } reply
        && new ResultReader(reply.Payload).TryRead(out ResultNode count) && count.Number > 0;

    private static List<byte[]> MembersOf(Workspace workspace, ScriptKey key)
    {
        Reply reply = workspace.Measure(key.Name).Type switch
        {
            KeyType.Set => workspace.Call(Function.SMembers, key.Name),
            KeyType.SortedSet => workspace.Call(Function.ZRange, [key.Name, .. WholeRange]),
            _ => default,
        };
        return MembersIn(workspace, reply);
    }

    // False if the range is too large for a reply. Without calls, the placeholder makes the operation fail as it should.
    private static bool TryBuildRange(Workspace workspace, ScriptKey source, in Request operation, out List<byte[]>? calls)
    {
        byte[][] options = KeyContent.ArgumentsOf(operation.Value).Others;
        Reply range = workspace.Call(Function.ZRange, [source.Name, .. options]);
        bool isValid = range.Fault == FaultCode.None && !options.Skip(2).Any(static word => Ascii.EqualsIgnoreCase(word, "withscores"u8));
        calls = isValid ? CallsToBuild(workspace, Function.ZRangeStore, source, MembersIn(workspace, range)) : null;
        return !LimitErrors.IsLimit(range.Fault, range.Payload);
    }

    // False if the search fails, because its error may depend on the key. In a discarded run, the failure may be only a guess.
    private static bool TryBuildPlaces(Workspace workspace, ScriptKey source, in Request operation, out List<byte[]>? calls)
    {
        Function function = KeyRoles.FunctionOf(operation);
        var query = GeoQuery.Of(function, KeyContent.ArgumentsOf(operation.Value).Others);
        Reply found = workspace.Call(query.Function, [source.Name, .. query.Options]);
        calls = found.Fault == FaultCode.None
            ? CallsToBuild(workspace, function, source, [.. MembersIn(workspace, found), .. query.Centers])
            : null;
        return found.Fault is FaultCode.None or FaultCode.WrongType || source.Remote!.IsMissed;
    }

    private static List<byte[]> MembersIn(Workspace workspace, Reply reply)
    {
        List<byte[]> members = [];
        for (ResultReader reader = workspace.ElementsOf(reply); reader.TryRead(out ResultNode member);)
        {
            members.Add(member.Bytes.ToArray());
        }

        return members;
    }

    // Null for a key of another type, whose placeholder makes the operation fail in the same way.
    private static List<byte[]>? CallsToBuild(Workspace workspace, Function function, ScriptKey key, List<byte[]> members)
    {
        KeyType? type = workspace.Measure(key.Name).Type;
        bool takesOnlySets = function is Function.SInter or Function.SInterCard or Function.SInterStore or Function.SDiff
            or Function.SDiffStore;
        if (type is not (null or KeyType.Set) && (type != KeyType.SortedSet || takesOnlySets))
        {
            return null;
        }

        List<byte[]> calls = [];
        foreach (byte[][] chunk in members.Chunk(MembersPerRequest))
        {
            Reply found = workspace.Call(type == KeyType.Set ? Function.SMIsMember : Function.ZMScore, [key.Name, .. chunk]);
            List<byte[]> arguments = [key.Name];
            ResultReader reader = workspace.ElementsOf(found);
            for (int i = 0; reader.TryRead(out ResultNode result); i++)
            {
                if (result.Kind == ResultKind.Double)
                {
                    arguments.AddRange([TextOf(result.Double), chunk[i]]);
                }
                else if (result is { Kind: ResultKind.Integer, Number: 1 })
                {
                    arguments.Add(chunk[i]);
                }
            }

            if (arguments.Count > 1)
            {
                calls.Add(KeyContent.Call(type == KeyType.Set ? Function.SAdd : Function.ZAdd, [.. arguments]));
            }
        }

        return calls;
    }

    private static byte[] TextOf(double score) => Encoding.ASCII.GetBytes(
        double.IsInfinity(score) ? (score < 0 ? "-inf" : "inf") : score.ToString("R", CultureInfo.InvariantCulture));
}
