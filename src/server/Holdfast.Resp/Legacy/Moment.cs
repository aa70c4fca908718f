using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Legacy;

/// <summary>
/// Below <see cref="FeatureLevels.Listings"/>, the commands of a transaction that read all keys run after its commit. They read a snapshot
/// from before the transaction, and this class corrects that by the results of the operations up to their position.
/// </summary>
/// <remarks>Delete it once clusters below level 18 can no longer be upgraded.</remarks>
internal sealed class Moment
{
    // By their bytes, one to a character: whether they were there before the transaction, and are now.
    private readonly Dictionary<string, (bool Was, bool Is)> _touched = [];
    private readonly Dictionary<string, (bool Was, bool Is)>.AlternateLookup<ReadOnlySpan<char>> _byName;
    private readonly Queue<Touch> _ahead = new();

    private readonly string _prefix;

    /// <summary>The moment before a transaction, as far as it shows in a database.</summary>
    public Moment(int database)
    {
        _byName = _touched.GetAlternateLookup<ReadOnlySpan<char>>();
        (Database, _prefix) = (database, Encoding.Latin1.GetString(KeyDatabase.Prefix(database)));
    }

    /// <summary>The database.</summary>
    public int Database { get; }

    /// <summary>What an operation does with its key.</summary>
    private enum Effect : byte
    {
        /// <summary>Nothing, or what the questions around it tell.</summary>
        None,

        /// <summary>Of an operation that was added: the moment.</summary>
        Begins,

        /// <summary>Of an operation that was added: whether the key is there.</summary>
        Asks,

        /// <summary>If it changes something, the key is there then.</summary>
        Sets,

        /// <summary>The same, unless its time has come at once.</summary>
        SetsUntil,

        /// <summary>If it changes something, the key is gone then.</summary>
        Removes,

        /// <summary>All keys are gone then.</summary>
        RemovesAll,
    }

    /// <summary>By what the partitions know it; none before the first answer was read.</summary>
    public TransactionId Id { get; private set; }

    /// <summary>Whether the transaction has deleted all keys: those that are there now are <see cref="AddedNames"/>.</summary>
    public bool IsEmptied { get; private set; }

    /// <summary>How many keys more there are than at <see cref="Id"/>.</summary>
    public long Difference { get; private set; }

    /// <summary>The names of the keys that were added since <see cref="Id"/>, if they match and the user may read them.</summary>
    public IReadOnlyList<byte[]> AddedNames(RespSession session, byte[]? pattern) =>
    [
        .. _touched.Where(static key => key.Value is { Was: false, Is: true })
            .Select(static key => KeyDatabase.NameOf(Encoding.Latin1.GetBytes(key.Key)).ToArray())
            .Where(name => (pattern is null || GlobPattern.Matches(pattern, name)) && session.MayRead(name)),
    ];

    /// <summary>Lets the partitions drop the snapshot.</summary>
    public void Release(RequestSender requests, int partitions)
    {
        for (uint p = 0; p < partitions; p++)
        {
            requests.Append(new Request { Operation = Operation.EndCut, Partition = new(p), Cut = Id, Id = RequestId.Unheard });
        }
    }

    /// <summary>Whether a key that was there at <see cref="Id"/> still is.</summary>
    public bool Has(ReadOnlySpan<byte> key)
    {
        if (_touched.Count == 0)
        {
            return true;
        }

        const int StackChars = 256;
        Span<char> name = key.Length <= StackChars ? stackalloc char[StackChars] : new char[key.Length];
        return !_byName.TryGetValue(name[..Encoding.Latin1.GetChars(key, name)], out (bool Was, bool Is) touched) || touched.Is;
    }

    /// <summary>The transaction's batch with what has to be asked besides; null when that is more than a batch may have.</summary>
    public BatchBuilder? Extend(in Request batch)
    {
        var extended = new BatchBuilder();
        HashSet<string> known = [];
        ReadOnlySpan<byte> rest = batch.Value;
        bool fits = TryAdd(extended, new Request { Operation = Operation.Cut }, Effect.Begins);
        while (fits && Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done)
        {
            rest = rest[consumed..];
            string[] asked = KeysToAskFor(operation);
            fits = asked.Where(known.Add).All(key => TryAsk(extended, key))
                && TryAdd(extended, operation, EffectOf(operation))
                && asked.All(key => TryAsk(extended, key));
        }

        return fits ? extended : null;
    }

    /// <summary>Reads the answer to the transaction's next operation.</summary>
    public BatchItem Next(ref ReadOnlySpan<byte> items)
    {
        CatchUp(ref items);
        Touch touch = _ahead.Dequeue();
        BatchItem item = Read(ref items);
        bool was = (item.Flags & BatchItemFlags.Found) != BatchItemFlags.None;
        bool isChanged = (item.Flags & BatchItemFlags.Changed) != BatchItemFlags.None;
        if (touch.Effect == Effect.RemovesAll)
        {
            (IsEmptied, Difference) = (true, 0);
            _touched.Clear();
        }
        else if (touch.Effect != Effect.None)
        {
            Note(touch.Key, was, isChanged ? touch.Effect == Effect.Sets || (touch.Effect == Effect.SetsUntil && item.DeadlineMs != 0) : was);
        }

        return item;
    }

    /// <summary>Reads what was asked besides up to here.</summary>
    public void CatchUp(ref ReadOnlySpan<byte> items)
    {
        while (_ahead.TryPeek(out Touch touch) && touch.Effect is Effect.Begins or Effect.Asks)
        {
            _ahead.Dequeue();
            BatchItem item = Read(ref items);
            if (touch.Effect == Effect.Begins)
            {
                Id = TransactionId.Read(item.Payload);
            }
            else
            {
                bool isThere = (item.Flags & BatchItemFlags.Found) != BatchItemFlags.None;
                Note(touch.Key, isThere, isThere);
            }
        }
    }

    private static BatchItem Read(ref ReadOnlySpan<byte> items)
    {
        Invariant.Require(BatchItem.TryRead(ref items, out BatchItem item), "a batch that was done has an item for each operation");
        return item;
    }

    private static Effect EffectOf(in Request operation) => operation.Operation switch
    {
        Operation.Put or Operation.Expire when operation.Expiry.Kind is ExpiryKind.After or ExpiryKind.At => Effect.SetsUntil,
        Operation.Put or Operation.Append or Operation.Increment or Operation.Expire => Effect.Sets,
        Operation.Delete => Effect.Removes,
        Operation.Flush => Effect.RemovesAll,
        _ => Effect.None,
    };

    // Those of an operation whose answer doesn't tell what became of them.
    private static string[] KeysToAskFor(in Request operation)
    {
        if (operation.Operation is Operation.Copy or Operation.Rename)
        {
            return [Encoding.Latin1.GetString(operation.Key), Encoding.Latin1.GetString(operation.Value)];
        }

        if (operation.Operation != Operation.Call)
        {
            return [];
        }

        _ = CallBody.TryRead(operation.Value, out CallBody call);
        string[] keys = new string[call.KeyCount];
        ArgumentReader arguments = call.Arguments;
        for (int i = 0; i < keys.Length; i++)
        {
            keys[i] = Encoding.Latin1.GetString(arguments.Next());
        }

        return keys;
    }

    private bool TryAsk(BatchBuilder batch, string key) => TryAdd(batch, new Request { Operation = Operation.Measure, Key = Encoding.Latin1.GetBytes(key) }, Effect.Asks);

    private bool TryAdd(BatchBuilder batch, in Request operation, Effect effect)
    {
        if (batch.WouldExceed(operation.EncodedBytes))
        {
            return false;
        }

        batch.Add(operation);
        _ahead.Enqueue(new Touch(effect, effect >= Effect.Asks ? Encoding.Latin1.GetString(operation.Key) : ""));
        return true;
    }

    private void Note(string key, bool was, bool isThere)
    {
        if (!key.StartsWith(_prefix, StringComparison.Ordinal) || (Database == 0 && KeyDatabase.Of(Encoding.Latin1.GetBytes(key)) != 0))
        {
            return;
        }

        bool isKnown = _touched.TryGetValue(key, out (bool Was, bool Is) before);
        before = isKnown ? before : (was && !IsEmptied, was && !IsEmptied);
        _touched[key] = (before.Was, isThere);
        Difference += (isThere ? 1 : 0) - (before.Is ? 1 : 0);
    }

    private readonly record struct Touch(Effect Effect, string Key);
}
