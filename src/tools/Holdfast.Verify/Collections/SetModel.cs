using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>The functions on sets that clients call.</summary>
internal static class SetModel
{
    public static string Run(CollectionCall call, CollectionDraft keys)
    {
        string key = call.Keys[0];
        Element[] there = keys.Read(key);
        List<Element> set = [.. there];
        int count;
        switch (call.Function)
        {
            case Function.SMembers:
                return HeldCollection.Show(KeyType.Set, there);
            case Function.SIsMember:
                return CollectionModel.Tell(CollectionModel.Find(there, call.Arguments[0]) is not null);
            case Function.SAdd:
                count = call.Arguments.Count(member => CollectionModel.Put(set, new Element(member)));
                keys.Write(key, [.. set]);
                return CollectionModel.TextOf(count);
            case Function.SRem:
                count = call.Arguments.Count(member => CollectionModel.Take(set, member));
                keys.Write(key, [.. set]);
                return CollectionModel.TextOf(count);
            case Function.SMove:
                return Move(call, keys, set);
            case Function.SInterStore:
                return Store(key, keys, keys.Read(call.Keys[1]).Intersect(keys.Read(call.Keys[2])));
            case Function.SUnionStore:
                return Store(key, keys, keys.Read(call.Keys[1]).Union(keys.Read(call.Keys[2])));
            case Function.SDiffStore:
                return Store(key, keys, keys.Read(call.Keys[1]).Except(keys.Read(call.Keys[2])));
            default:
                throw Invariant.Unreachable("clients call what the model knows");
        }
    }

    private static string Move(CollectionCall call, CollectionDraft keys, List<Element> source)
    {
        string member = call.Arguments[0];
        bool isThere = CollectionModel.Take(source, member);
        if (isThere && call.Keys[0] != call.Keys[1])
        {
            keys.Write(call.Keys[0], [.. source]);
            List<Element> destination = [.. keys.Read(call.Keys[1])];
            CollectionModel.Put(destination, new Element(member));
            keys.Write(call.Keys[1], [.. destination]);
        }

        return CollectionModel.Tell(isThere);
    }

    private static string Store(string key, CollectionDraft keys, IEnumerable<Element> members)
    {
        Element[] result = [.. members.OrderBy(member => member.Name, StringComparer.Ordinal)];
        keys.Replace(key, result);
        return CollectionModel.TextOf(result.Length);
    }
}
