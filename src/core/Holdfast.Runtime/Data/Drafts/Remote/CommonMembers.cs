using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>
/// Finds the members that SINTERCARD or ZINTERCARD counts up to its LIMIT. It scans the smallest source in pages, and looks up each page
/// in the others. Leaders repeat the earlier pages with each new one, so pages must grow geometrically.
/// </summary>
internal static class CommonMembers
{
    private const int MinPageMembers = 64;
    private const int PageGrowth = 4;

    /// <summary>Null for other operations, for sources of a wrong type, and if the limit can't end the scan early.</summary>
    public static List<byte[]>? TryFind(Workspace workspace, in Request operation, List<ScriptKey> sources)
    {
        Function function = KeyRoles.FunctionOf(operation);
        if (function is not (Function.SInterCard or Function.ZInterCard)
            || KeyContent.ArgumentsOf(operation.Value).Others is not [.., _, var text]
            || !long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long limit) || limit == 0)
        {
            return null;
        }

        List<Source> bySize = [.. sources.Distinct().Select(key => Measure(workspace, key)).OrderBy(static source => source.Count)];
        bool hasValidTypes = bySize.TrueForAll(
            source => source.Type == KeyType.Set || (source.Type == KeyType.SortedSet && function == Function.ZInterCard));
        return hasValidTypes && limit < bySize[0].Count ? Find(workspace, bySize, limit) : null;
    }

    private static Source Measure(Workspace workspace, ScriptKey key)
    {
        (KeyType? type, long count) = workspace.Measure(key.Name);
        return new Source(key, type, count);
    }

    private static List<byte[]> Find(Workspace workspace, List<Source> bySize, long limit)
    {
        List<byte[]> common = [];
        byte[] cursor = "0"u8.ToArray();
        for (long size = Math.Max(2 * limit, MinPageMembers); ; size *= PageGrowth)
        {
            List<byte[]> page = ReadPage(workspace, bySize[0], size, ref cursor);

            // Every source gets the whole page, so that the lookups share a round trip.
            bool[] isAbsent = new bool[page.Count];
            bySize[1..].ForEach(source => MarkAbsent(workspace, source, page, isAbsent));
            common.AddRange(page.Where((_, i) => !isAbsent[i]).Take((int)Math.Min(limit - common.Count, page.Count)));

            // A run that lacks replies is discarded. Only the next one can tell whether it needs another page.
            if (common.Count == limit || cursor is [(byte)'0'] || workspace.LacksKey
                || bySize.Exists(static source => source.Key is { IsMissed: true } or { Remote.LacksLastReply: true }))
            {
                return common;
            }
        }
    }

    private static List<byte[]> ReadPage(Workspace workspace, Source source, long size, ref byte[] cursor)
    {
        byte[] count = Encoding.ASCII.GetBytes(size.ToString(CultureInfo.InvariantCulture));
        byte[][] scan = [source.Key.Name, cursor, "COUNT"u8.ToArray(), count];
        ResultReader reader = workspace.ElementsOf(source.Type == KeyType.Set
            ? workspace.Call(Function.SScan, scan)
            : workspace.Call(Function.ZScan, [.. scan, "NOSCORES"u8.ToArray()]));
        cursor = reader.TryRead(out ResultNode next) && reader.TryRead(out _) ? next.Bytes.ToArray() : "0"u8.ToArray();
        List<byte[]> members = [];
        while (reader.TryRead(out ResultNode member))
        {
            members.Add(member.Bytes.ToArray());
        }

        return members;
    }

    private static void MarkAbsent(Workspace workspace, Source source, List<byte[]> page, bool[] isAbsent)
    {
        Function lookup = source.Type == KeyType.Set ? Function.SMIsMember : Function.ZMScore;
        int index = 0;
        foreach (byte[][] chunk in page.Chunk(Projection.MembersPerRequest))
        {
            ResultReader reader = workspace.ElementsOf(workspace.Call(lookup, [source.Key.Name, .. chunk]));
            while (reader.TryRead(out ResultNode result))
            {
                isAbsent[index++] |= result is not ({ Kind: ResultKind.Double } or { Kind: ResultKind.Integer, Number: 1 });
            }
        }
    }

    private readonly record struct Source(ScriptKey Key, KeyType? Type, long Count);
}
