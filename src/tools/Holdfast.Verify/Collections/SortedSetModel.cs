using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>The functions on sorted sets that clients call.</summary>
internal static class SortedSetModel
{
    /// <summary>Members in their order.</summary>
    public static IEnumerable<Element> ByScore(IEnumerable<Element> members) =>
        members.OrderBy(member => ScoreOf(member.Value)).ThenBy(member => member.Name, StringComparer.Ordinal);

    public static string TextOf(double score) => score.ToString("R", CultureInfo.InvariantCulture);

    public static string Run(CollectionCall call, CollectionDraft keys)
    {
        string key = call.Keys[0];
        Element[] there = keys.Read(key);
        List<Element> set = [.. there];
        string told;
        switch (call.Function)
        {
            case Function.ZRange:
                return HeldCollection.Show(KeyType.SortedSet, there);
            case Function.ZRank:
                int rank = ByScore(there).ToList().FindIndex(member => member.Name == call.Arguments[0]);
                return rank < 0 ? CollectionModel.Nothing : CollectionModel.TextOf(rank);
            case Function.ZAdd:
                told = CollectionModel.TextOf(call.Arguments.Chunk(2).Count(pair => CollectionModel.Put(set, new Element(pair[1], pair[0]))));
                break;
            case Function.ZIncrBy:
                told = TextOf(ScoreOf(CollectionModel.Find(there, call.Arguments[1])) + ScoreOf(call.Arguments[0]));
                CollectionModel.Put(set, new Element(call.Arguments[1], told));
                break;
            case Function.ZRem:
                told = CollectionModel.TextOf(call.Arguments.Count(member => CollectionModel.Take(set, member)));
                break;
            case Function.ZPopMin:
                Element[] first = [.. ByScore(there).Take(1)];
                set.RemoveAll(first.Contains);
                told = $"[{string.Join(", ", first.Select(member => $"{member.Name}, {member.Value}"))}]";
                break;
            case Function.ZUnionStore:
                return Unite(call, keys);
            default:
                throw Invariant.Unreachable("clients call what the model knows");
        }

        keys.Write(key, [.. set]);
        return told;
    }

    private static string Unite(CollectionCall call, CollectionDraft keys)
    {
        Element[] sums =
        [
            .. keys.Read(call.Keys[1]).Concat(keys.Read(call.Keys[2]))
                .GroupBy(member => member.Name, StringComparer.Ordinal)
                .OrderBy(same => same.Key, StringComparer.Ordinal)
                .Select(same => new Element(same.Key, TextOf(same.Sum(member => ScoreOf(member.Value))))),
        ];
        keys.Replace(call.Keys[0], sums);
        return CollectionModel.TextOf(sums.Length);
    }

    private static double ScoreOf(string? text) => text is null ? 0 : double.Parse(text, CultureInfo.InvariantCulture);
}
