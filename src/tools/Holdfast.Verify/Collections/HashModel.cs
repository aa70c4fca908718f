using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>The functions on hashes that clients call.</summary>
internal static class HashModel
{
    public static string Run(CollectionCall call, CollectionDraft keys)
    {
        string key = call.Keys[0];
        Element[] there = keys.Read(key);
        List<Element> hash = [.. there];
        string told;
        switch (call.Function)
        {
            case Function.HGetAll:
                return HeldCollection.Show(KeyType.Hash, there);
            case Function.HGet:
                return CollectionModel.Find(there, call.Arguments[0]) ?? CollectionModel.Nothing;
            case Function.HSet:
                told = CollectionModel.TextOf(call.Arguments.Chunk(2).Count(pair => CollectionModel.Put(hash, new Element(pair[0], pair[1]))));
                break;
            case Function.HIncrBy:
                long sum = long.Parse(CollectionModel.Find(there, call.Arguments[0]) ?? "0", CultureInfo.InvariantCulture)
                    + long.Parse(call.Arguments[1], CultureInfo.InvariantCulture);
                told = CollectionModel.TextOf(sum);
                CollectionModel.Put(hash, new Element(call.Arguments[0], told));
                break;
            case Function.HDel:
                told = CollectionModel.TextOf(call.Arguments.Count(field => CollectionModel.Take(hash, field)));
                break;
            default:
                throw Invariant.Unreachable("clients call what the model knows");
        }

        keys.Write(key, [.. hash]);
        return told;
    }
}
