using Holdfast.Api;

namespace Holdfast.Keyspace.Tests.Spaces;

/// <summary>Draws operations on a few keys that share long prefixes and contain the bytes that need escaping.</summary>
internal sealed class RandomSpaceOperations(Random random, SpaceModel model)
{
    public long Lease() => Pick(1, 2, 3, -1, long.MaxValue, long.MinValue);

    public long Revision() => random.NextInt64(Math.Max(model.Compacted - 1, 0), model.Revision + 2);

    public SpaceKeys Keys() => random.Next(8) switch
    {
        0 => SpaceKeys.All,
        1 => new(Key(), new byte[1]),
        2 or 3 => new(Key(), Key()),
        _ => new(Key()),
    };

    public SpaceTxn Txn(int depth = 0) => new(Some(2, Compare), Some(4, () => Operation(depth)), Some(3, () => Operation(depth)));

    private SpaceOperation Operation(int depth) => random.Next(depth < 2 ? 16 : 14) switch
    {
        < 8 => new SpacePut(Key(), Value())
        {
            Lease = OneIn(5) ? Lease() : 0,
            ReturnsPrevious = OneIn(2),
            KeepsValue = OneIn(12),
            KeepsLease = OneIn(12),
        },
        8 => new SpaceDelete(OneIn(4) ? Keys() : new(Key())) { ReturnsPrevious = OneIn(2) },
        < 14 => new SpaceRange(Keys())
        {
            Revision = OneIn(2) ? Revision() : 0,
            Limit = Pick(0, 0, 1, 5),
            Skip = Pick(0, 0, 0, 2),
            SortBy = (SpaceSortField)(OneIn(2) ? 0 : random.Next(5)),
            IsDescending = OneIn(3),
            KeysOnly = OneIn(4),
            CountOnly = OneIn(8),
            Modified = Bounds(),
            Created = Bounds(),
        },
        _ => Txn(depth + 1),
    };

    private SpaceCompare Compare() => new(Keys(), (SpaceCompareField)random.Next(5), (SpaceRelation)random.Next(4))
    {
        Number = Pick(0, 1, 2, Revision()),
        Value = Value(),
    };

    private RevisionBounds Bounds() => new(OneIn(8) ? Revision() : 0, OneIn(8) ? Revision() : 0);

    private byte[] Key() => [.. SpaceKeyspace.Bytes(Pick("/registry/pods/namespace", "\0", "\u00ff")), .. Some(3, KeyByte)];

    private byte KeyByte() => Pick<byte>(0, 1, 255);

    private byte[] Value() => SpaceKeyspace.Bytes(new string(Pick('a', 'b'), OneIn(40) ? 9_000 : Pick(0, 1, 200)));

    private T[] Some<T>(int max, Func<T> create) => [.. Enumerable.Range(0, random.Next(max + 1)).Select(_ => create())];

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private bool OneIn(int count) => random.Next(count) == 0;
}
