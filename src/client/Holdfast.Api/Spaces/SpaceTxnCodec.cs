using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Encodes transactions. The encoding is in the log, so it never changes.</summary>
public static class SpaceTxnCodec
{
    // This encoding has more fixed fields than etcd's.
    private const int MaxEncodedBytes = SpaceLimits.MaxRequestBytes + (SpaceLimits.MaxOperations * 32);

    /// <summary>The number before an operation, and before its result.</summary>
    public enum Kind
    {
        /// <summary>A <see cref="SpaceRange"/>.</summary>
        Range = 0,

        /// <summary>A <see cref="SpacePut"/>.</summary>
        Put = 1,

        /// <summary>A <see cref="SpaceDelete"/>.</summary>
        Delete = 2,

        /// <summary>A <see cref="SpaceTxn"/>.</summary>
        Txn = 3,
    }

    /// <summary>Writes a transaction.</summary>
    public static void Write(SpaceTxn txn, SpaceEncoder output)
    {
        output.Number(txn.Compares.Count);
        foreach (SpaceCompare compare in txn.Compares)
        {
            output.Keys(compare.Keys);
            output.Number((long)compare.Field);
            output.Number((long)compare.Relation);
            output.Number(compare.Number);
            output.Bytes(compare.Value.Span);
        }

        WriteBranch(txn.Success, output);
        WriteBranch(txn.Failure, output);
    }

    /// <summary>Reads exactly one transaction; null if it is malformed or exceeds the <see cref="SpaceLimits"/>.</summary>
    public static SpaceTxn? Read(ReadOnlyMemory<byte> source)
    {
        var input = new SpaceDecoder(source);
        int left = SpaceLimits.MaxOperations;
        SpaceTxn txn = ReadTxn(input, depth: 1, ref left);
        return input.IsComplete && source.Length <= MaxEncodedBytes ? txn : null;
    }

    private static void WriteBranch(IReadOnlyList<SpaceOperation> branch, SpaceEncoder output)
    {
        output.Number(branch.Count);
        for (int i = 0; i < branch.Count; i++)
        {
            switch (branch[i])
            {
                case SpaceRange range:
                    output.Number((long)Kind.Range);
                    WriteRange(range, output);
                    break;
                case SpacePut put:
                    output.Number((long)Kind.Put);
                    output.Bytes(put.Key.Span);
                    output.Bytes(put.Value.Span);
                    output.Number(put.Lease);
                    output.Flag(put.ReturnsPrevious);
                    output.Flag(put.KeepsValue);
                    output.Flag(put.KeepsLease);
                    output.Flag(put.ChecksLeaseFirst);
                    break;
                case SpaceDelete delete:
                    output.Number((long)Kind.Delete);
                    output.Keys(delete.Keys);
                    output.Flag(delete.ReturnsPrevious);
                    break;
                case SpaceTxn nested:
                    output.Number((long)Kind.Txn);
                    Write(nested, output);
                    break;
                default:
                    throw Invariant.Unreachable("every operation has an encoding");
            }
        }
    }

    private static void WriteRange(SpaceRange range, SpaceEncoder output)
    {
        output.Keys(range.Keys);
        output.Number(range.Revision);
        output.Number(range.Limit);
        output.Number(range.Skip);
        output.Number(range.PageBytes);
        output.Number((long)range.SortBy);
        output.Flag(range.IsDescending);
        output.Flag(range.KeysOnly);
        output.Flag(range.CountOnly);
        output.Number(range.Modified.Min);
        output.Number(range.Modified.Max);
        output.Number(range.Created.Min);
        output.Number(range.Created.Max);
    }

    private static SpaceTxn ReadTxn(SpaceDecoder input, int depth, ref int left)
    {
        if (depth > SpaceLimits.MaxDepth)
        {
            input.Fail();
        }

        SpaceCompare[] compares = NewArray<SpaceCompare>(input, ref left);
        for (int i = 0; i < compares.Length; i++)
        {
            compares[i] = new SpaceCompare(
                ReadKeys(input),
                (SpaceCompareField)input.NumberUpTo((int)SpaceCompareField.Lease),
                (SpaceRelation)input.NumberUpTo((int)SpaceRelation.NotEqual))
            {
                Number = input.Number(),
                Value = input.Bytes(),
            };
        }

        return new SpaceTxn(compares, ReadBranch(input, depth, ref left), ReadBranch(input, depth, ref left));
    }

    private static SpaceOperation[] ReadBranch(SpaceDecoder input, int depth, ref int left)
    {
        SpaceOperation[] branch = NewArray<SpaceOperation>(input, ref left);
        for (int i = 0; i < branch.Length; i++)
        {
            branch[i] = (Kind)input.NumberUpTo((int)Kind.Txn) switch
            {
                Kind.Range => ReadRange(input),
                Kind.Put => ReadPut(input),
                Kind.Delete => new SpaceDelete(ReadKeys(input)) { ReturnsPrevious = input.Flag() },
                _ => ReadTxn(input, depth + 1, ref left),
            };
        }

        return branch;
    }

    private static SpaceKeys ReadKeys(SpaceDecoder input)
    {
        SpaceKeys keys = input.Keys();
        if (!keys.IsWithinLimits)
        {
            input.Fail();
        }

        return keys;
    }

    private static SpacePut ReadPut(SpaceDecoder input)
    {
        var put = new SpacePut(input.Bytes(), input.Bytes())
        {
            Lease = input.Number(),
            ReturnsPrevious = input.Flag(),
            KeepsValue = input.Flag(),
            KeepsLease = input.Flag(),
            ChecksLeaseFirst = input.Flag(),
        };
        if (put.Key.Length is 0 or > SpaceLimits.MaxKeyBytes || put.Value.Length > SpaceLimits.MaxValueBytes)
        {
            input.Fail();
        }

        return put;
    }

    private static SpaceRange ReadRange(SpaceDecoder input) => new(ReadKeys(input))
    {
        Revision = input.Number(),
        Limit = input.Number(),
        Skip = input.Number(),
        PageBytes = input.NumberUpTo(int.MaxValue),
        SortBy = (SpaceSortField)input.NumberUpTo((int)SpaceSortField.Value),
        IsDescending = input.Flag(),
        KeysOnly = input.Flag(),
        CountOnly = input.Flag(),
        Modified = new RevisionBounds(input.Number(), input.Number()),
        Created = new RevisionBounds(input.Number(), input.Number()),
    };

    private static T[] NewArray<T>(SpaceDecoder input, ref int left)
    {
        int count = input.NumberUpTo(left);
        left -= count;
        return count == 0 ? [] : new T[count];
    }
}
