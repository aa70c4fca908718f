using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Pending;

/// <summary>The keys of the two databases of a SWAPDB, and the renames that swap them. A side is 0 or 1.</summary>
internal sealed class SwapPlan(int one, int other)
{
    /// <summary>Names that no client can see: there is no such database, and nobody sees the middle of the change.</summary>
    public static readonly byte[] Aside = [.. KeyDatabase.Others, .. "-:"u8];

    /// <summary>A name that exists in both databases takes three operations of a batch.</summary>
    private const int MaxKeys = Limits.MaxSmallBatchOperations / 3;

    private readonly HashSet<byte[]>[] _names = [new(BytesComparer.Instance), new(BytesComparer.Instance)];

    // The size of the renames, which name each key twice.
    private long _bytes;

    /// <summary>The error if the listed keys exceed a limit; otherwise null.</summary>
    public string? Error =>
        _names[0].Count + _names[1].Count > MaxKeys ? "ERR not-applied: SWAPDB supports at most 3333 keys in both databases together"
        : _bytes > Limits.MaxSmallBatchBytes
            ? $"ERR {LimitErrors.ChangesTooLarge(Limits.MaxSmallBatchOperations, Limits.MaxSmallBatchBytes)}"
        : null;

    /// <summary>The request that lists a side from its first key, in any partition.</summary>
    public Request ListingOf(int side) => new()
    {
        Operation = Operation.List,
        Flags = RequestFlags.KeysOnly,
        Key = KeyDatabase.Prefix(DatabaseOf(side)),
        Value = KeyRange.EndOfPrefix(KeyDatabase.Prefix(DatabaseOf(side))),
    };

    /// <summary>Adds a page of a side's listing, and returns its last key.</summary>
    public ReadOnlySpan<byte> AddPage(int side, ReadOnlySpan<byte> page)
    {
        ReadOnlySpan<byte> last = default;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            last = item.Key;
            Add(side, last);
        }

        return last;
    }

    /// <summary>Whether one of a transaction's operations deletes all keys of a side.</summary>
    public bool IsFlushedBy(int side, ReadOnlySpan<byte> operations)
    {
        for (; Request.TryRead(operations, out Request operation, out int used) == OperationStatus.Done; operations = operations[used..])
        {
            if (operation.Operation == Operation.Flush && (operation.Argument == 0 || operation.Argument == DatabaseOf(side) + 1))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Adds the keys that a transaction's operations may create.</summary>
    public void AddWrittenKeys(ReadOnlySpan<byte> operations)
    {
        for (; Request.TryRead(operations, out Request operation, out int used) == OperationStatus.Done; operations = operations[used..])
        {
            if (operation.Operation == Operation.Call && CallBody.TryRead(operation.Value, out CallBody call))
            {
                ArgumentReader arguments = call.Arguments;
                for (int i = 0; i < call.KeyCount; i++)
                {
                    AddWritten(arguments.Next());
                }
            }
            else if (operation.Row() is { IsWrite: true, HasKey: true } && operation.Operation != Operation.Delete)
            {
                AddWritten(operation.Operation is Operation.Copy or Operation.Rename ? operation.Value : operation.Key);
            }
        }
    }

    /// <summary>Adds the renames to a sequential batch, where that of an absent key does nothing. Returns one of their keys.</summary>
    public byte[] AddRenames(BatchBuilder batch)
    {
        byte[] last = [];
        void Rename(byte[] from, byte[] to) => batch.Add(new Request { Operation = Operation.Rename, Key = last = from, Value = to });
        foreach (byte[] name in _names[0])
        {
            bool isInBoth = _names[1].Remove(name);
            Rename(KeyDatabase.KeyOf(one, name), isInBoth ? [.. Aside, .. name] : KeyDatabase.KeyOf(other, name));
            if (isInBoth)
            {
                Rename(KeyDatabase.KeyOf(other, name), KeyDatabase.KeyOf(one, name));
                Rename([.. Aside, .. name], KeyDatabase.KeyOf(other, name));
            }
        }

        foreach (byte[] name in _names[1])
        {
            Rename(KeyDatabase.KeyOf(other, name), KeyDatabase.KeyOf(one, name));
        }

        return last;
    }

    private int DatabaseOf(int side) => side == 0 ? one : other;

    private void AddWritten(ReadOnlySpan<byte> key)
    {
        if (!key.StartsWith(Aside))
        {
            Add(side: 0, key);
            Add(side: 1, key);
        }
    }

    private void Add(int side, ReadOnlySpan<byte> key)
    {
        if (KeyDatabase.Of(key) == DatabaseOf(side))
        {
            byte[] name = KeyDatabase.NameOf(key).ToArray();
            _names[side].Add(name);
            _bytes += (_names[1 - side].Contains(name) ? 2 : 1) * (Request.HeaderBytes + (2L * name.Length));
        }
    }
}
