using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>The functions on lists that clients call.</summary>
internal static class ListModel
{
    public static string Run(CollectionCall call, CollectionDraft keys)
    {
        string key = call.Keys[0];
        Element[] there = keys.Read(key);
        List<Element> list = [.. there];
        string told = "ok";
        switch (call.Function)
        {
            case Function.LRange:
                return HeldCollection.Show(KeyType.List, there);
            case Function.LLen:
                return CollectionModel.TextOf(there.Length);
            case Function.RPush:
                list.AddRange(call.Arguments.Select(argument => new Element(argument)));
                told = CollectionModel.TextOf(list.Count);
                break;
            case Function.LPush:
                list.InsertRange(0, call.Arguments.Reverse().Select(argument => new Element(argument)));
                told = CollectionModel.TextOf(list.Count);
                break;
            case Function.LPop or Function.RPop:
                told = Pop(list, atFirst: call.Function == Function.LPop);
                break;
            case Function.LRem:
                told = CollectionModel.TextOf(list.RemoveAll(element => element.Name == call.Arguments[1]));
                break;
            case Function.LTrim:
                int start = int.Parse(call.Arguments[0], CultureInfo.InvariantCulture);
                int end = int.Parse(call.Arguments[1], CultureInfo.InvariantCulture);
                list = [.. list.Take(end + 1).Skip(start)];
                break;
            case Function.LInsert:
                int at = list.FindIndex(element => element.Name == call.Arguments[1]);
                list.InsertRange(Math.Max(at, 0), at < 0 ? [] : [new Element(call.Arguments[2])]);
                told = CollectionModel.TextOf(list.Count == 0 ? 0 : at < 0 ? -1 : list.Count);
                break;
            case Function.LMove:
                return Move(call, keys);
            case Function.LMPop:
                return PopFirst(call, keys);
            default:
                throw Invariant.Unreachable("clients call what the model knows");
        }

        keys.Write(key, [.. list]);
        return told;
    }

    private static string Pop(List<Element> list, bool atFirst)
    {
        if (list.Count == 0)
        {
            return CollectionModel.Nothing;
        }

        int at = atFirst ? 0 : list.Count - 1;
        string element = list[at].Name;
        list.RemoveAt(at);
        return element;
    }

    private static string PopFirst(CollectionCall call, CollectionDraft keys)
    {
        if (call.Keys.FirstOrDefault(key => keys.Read(key).Length > 0) is not { } first)
        {
            return CollectionModel.Nothing;
        }

        List<Element> list = [.. keys.Read(first)];
        string element = Pop(list, atFirst: call.Arguments[0] == "LEFT");
        keys.Write(first, [.. list]);
        return $"[{first}, [{element}]]";
    }

    private static string Move(CollectionCall call, CollectionDraft keys)
    {
        List<Element> source = [.. keys.Read(call.Keys[0])];
        if (source.Count == 0)
        {
            return CollectionModel.Nothing;
        }

        string element = Pop(source, atFirst: call.Arguments[0] == "LEFT");
        List<Element> destination = call.Keys[0] == call.Keys[1] ? source : [.. keys.Read(call.Keys[1])];
        destination.Insert(call.Arguments[1] == "LEFT" ? 0 : destination.Count, new Element(element));
        keys.Write(call.Keys[0], [.. source]);
        keys.Write(call.Keys[1], [.. destination]);
        return element;
    }
}
