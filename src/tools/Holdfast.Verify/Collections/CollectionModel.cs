using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>What each operation on collections does, and what it tells. Much simpler than the engine, and slow.</summary>
internal static class CollectionModel
{
    private static readonly Comparer<Element> ByName = Comparer<Element>.Create((one, other) => string.CompareOrdinal(one.Name, other.Name));

    /// <summary>Carries out one operation: what it tells.</summary>
    /// <param name="operation">A function, or an operation on whole keys.</param>
    /// <param name="keys">What the keys hold.</param>
    public static string Run(ClientOperation operation, CollectionDraft keys)
    {
        if (operation.Call is { } call)
        {
            return CollectionKeys.TypeOf(operation.Key) switch
            {
                KeyType.List => ListModel.Run(call, keys),
                KeyType.Set => SetModel.Run(call, keys),
                KeyType.SortedSet => SortedSetModel.Run(call, keys),
                _ => HashModel.Run(call, keys),
            };
        }

        bool isThere = keys.Has(operation.Key);
        switch (operation.Operation)
        {
            case Operation.Delete:
                keys.Remove(operation.Key);
                break;
            case Operation.Expire:
                return Tell(keys.End(operation.Key, operation.Expiry.Kind == ExpiryKind.Never ? long.MaxValue : operation.EndsFrom));
            case Operation.Copy or Operation.Rename when isThere:
                keys.Copy(operation.Key, operation.Value);
                if (operation.Operation == Operation.Rename && operation.Key != operation.Value)
                {
                    keys.Remove(operation.Key);
                }

                break;
            default:
                break;
        }

        return Tell(isThere);
    }

    /// <summary>How an operation on whole keys tells that there was one.</summary>
    public static string Tell(bool isThere) => isThere ? "1" : "0";

    /// <summary>Does what an <see cref="EditLog"/> tells, as far as that can be done.</summary>
    public static Element[] Replay(IEnumerable<Element> before, string log)
    {
        List<Element> elements = [.. before];
        var reader = new EditReader(Encoding.Latin1.GetBytes(log));
        while (reader.TryRead(out EditItem item))
        {
            string name = Encoding.Latin1.GetString(item.Name);
            string value = Encoding.Latin1.GetString(item.Value);
            int at = Math.Min((int)item.Index, elements.Count);
            switch (item.Step)
            {
                case EditStep.Insert:
                    elements.Insert(at, new Element(value));
                    break;
                case EditStep.Set when at < elements.Count:
                    elements[at] = new Element(value);
                    break;
                case EditStep.Remove when reader.Type == KeyType.SortedSet:
                    Element[] gone = [.. SortedSetModel.ByScore(elements).Skip(at).Take((int)item.Count)];
                    elements.RemoveAll(gone.Contains);
                    break;
                case EditStep.Remove:
                    elements.RemoveRange(at, Math.Min((int)item.Count, elements.Count - at));
                    break;
                case EditStep.Put:
                    Put(elements, new Element(name, reader.Type == KeyType.SortedSet ? SortedSetModel.TextOf(BitConverter.ToDouble(item.Value)) : value));
                    break;
                case EditStep.Take:
                    Take(elements, name);
                    break;
                case EditStep.Clear:
                    elements.Clear();
                    break;
                default:
                    break;
            }
        }

        Invariant.Require(!reader.Failed, "an edit log can be read");
        return [.. elements];
    }

    /// <summary>Adds an element among others in the order of their names, or puts it in the place of the one with its name. Whether it is new.</summary>
    public static bool Put(List<Element> elements, Element element)
    {
        int at = elements.BinarySearch(element, ByName);
        if (at >= 0)
        {
            elements[at] = element;
            return false;
        }

        elements.Insert(~at, element);
        return true;
    }

    /// <summary>Removes an element; whether it was there.</summary>
    public static bool Take(List<Element> elements, string name)
    {
        int at = elements.BinarySearch(new Element(name), ByName);
        if (at >= 0)
        {
            elements.RemoveAt(at);
        }

        return at >= 0;
    }

    /// <summary>An element's value; null when it is not there.</summary>
    public static string? Find(Element[] elements, string name)
    {
        int at = Array.BinarySearch(elements, new Element(name), ByName);
        return at >= 0 ? elements[at].Value : null;
    }

    /// <summary>How a result tells that there is nothing.</summary>
    public const string Nothing = "nothing";

    public static string TextOf(long number) => number.ToString(CultureInfo.InvariantCulture);
}
