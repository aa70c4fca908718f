using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Estimates a transaction from its encoding (<see cref="SpaceTxnCodec"/>). The leader and each replica do that before every write, so it
/// builds no objects, and opens the space only for a range of keys or a kept value. The transaction may be malformed.
/// </summary>
internal ref struct SpaceTxnEffort
{
    private const int CompareCost = 2;
    private const int ReadCost = 4;

    private readonly CallContext _call;
    private readonly CallKey _key;
    private ByteReader _input;
    private int _operationsLeft = SpaceLimits.MaxOperations;
    private bool _isRefused;

    private SpaceTxnEffort(CallContext call)
    {
        _key = call.NextKey();
        _input = new ByteReader(call.Next());
        _call = call;
    }

    public static WriteEffort Effort { get; } = new(Estimate);

    private static long Estimate(CallContext call)
    {
        var reader = new SpaceTxnEffort(call);
        long effort = reader.ReadTxn(depth: 1);
        return reader._isRefused || reader._input.Failed || !reader._input.IsAtEnd ? 0 : effort;
    }

    private long ReadTxn(int depth)
    {
        _isRefused |= depth > SpaceLimits.MaxDepth;
        long effort = 0;
        for (int left = ReadCount(); left > 0; left--)
        {
            effort += CompareCost * CountKeys(SpacePart.Key, ReadBytes(), ReadBytes());

            // The field, the relation, the number and the value.
            SkipNumbers(3);
            _ = ReadBytes();
        }

        return effort + Math.Max(ReadBranch(depth), ReadBranch(depth));
    }

    private long ReadBranch(int depth)
    {
        long effort = 0;
        for (int left = ReadCount(); left > 0; left--)
        {
            effort += (SpaceTxnCodec.Kind)_input.SignedVarint() switch
            {
                SpaceTxnCodec.Kind.Range => ReadRange(),
                SpaceTxnCodec.Kind.Put => ReadPut(),
                SpaceTxnCodec.Kind.Delete => ReadDelete(),
                _ => ReadTxn(depth + 1),
            };
        }

        return effort;
    }

    private long ReadRange()
    {
        ReadOnlySpan<byte> key = ReadBytes();
        ReadOnlySpan<byte> end = ReadBytes();
        bool readsPast = _input.SignedVarint() > 0;

        // The limit, skip, page size and sort field, three flags, and four bounds.
        SkipNumbers(11);
        return ReadCost * (CountKeys(SpacePart.Key, key, end) + (readsPast ? CountKeys(SpacePart.Past, key, end) : 0));
    }

    private long ReadPut()
    {
        ReadOnlySpan<byte> key = ReadBytes();
        _ = ReadBytes();

        // The lease and four flags, of which this is the second.
        SkipNumbers(2);
        bool keepsValue = _input.SignedVarint() != 0;
        SkipNumbers(2);
        _isRefused |= key.Length > SpaceLimits.MaxKeyBytes;
        return keepsValue && TryOpen(out SpaceView view) && view.TryGet(key, out SpaceEntry entry)
            ? SpaceFunction.WriteCost + (view.VersionOf(entry).Value.Length / 1024)
            : SpaceFunction.WriteCost;
    }

    private long ReadDelete()
    {
        long keys = CountKeys(SpacePart.Key, ReadBytes(), ReadBytes());
        SkipNumbers(1);
        return SpaceFunction.WriteCost * keys;
    }

    private long CountKeys(SpacePart part, ReadOnlySpan<byte> key, ReadOnlySpan<byte> end)
    {
        _isRefused |= Math.Max(key.Length, end.Length) > SpaceLimits.MaxKeyBytes + 1;
        return !end.IsEmpty && TryOpen(out SpaceView view) ? view.RangeOf(part, new SpaceKeys(key.ToArray(), end.ToArray())).Count : 1;
    }

    private bool TryOpen(out SpaceView view)
    {
        _isRefused |= !_call.TryOpen(_key, KeyType.Space, out SpaceEdit space);
        view = _isRefused ? default : space.View;
        return !_isRefused;
    }

    private int ReadCount()
    {
        long count = _input.SignedVarint();
        _isRefused |= count < 0 || count > _operationsLeft;
        int valid = _isRefused ? 0 : (int)count;
        _operationsLeft -= valid;
        return valid;
    }

    private ReadOnlySpan<byte> ReadBytes() => _input.Bytes((ulong)_input.SignedVarint());

    private void SkipNumbers(int count)
    {
        for (int i = 0; i < count; i++)
        {
            _ = _input.Varint();
        }
    }
}
