using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Commands with idempotency tokens. A token's value is the fingerprint (u64) and the result.</content>
internal sealed partial class SessionTable
{
    public const int FingerprintSize = sizeof(ulong);

    // A retry is looked up when its entry is applied. Before that, it may wait for a leader, for locks and for other partitions.
    private const ulong TokenMarginMs = 60_000;

    private ulong TokenLifeMs => LifeMs + (Rules.HasTokenMargin ? TokenMarginMs : 0);

    /// <summary>Finds what is stored under a token's key, in whichever slot.</summary>
    public TokenCall Find(ReadOnlySpan<byte> key, ulong timeMs)
    {
        Record stored = State.FindByName(key);
        return new TokenCall { Key = key, Stored = stored, IsKept = !stored.IsNone && !stored.IsPast(timeMs) };
    }

    /// <summary>Stores the result of an applied command. Its slot lets a hand-over find it.</summary>
    public void Keep(
        in TokenCall call, Slot slot, ulong fingerprint, ulong timeMs, in ApplyResult result, ReadOnlySpan<byte> batchResults)
    {
        Span<byte> bytes = stackalloc byte[FingerprintSize];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, fingerprint);
        if (!call.Stored.IsNone)
        {
            Remove(call.Stored);
        }

        Store(slot, call.Key, Later(timeMs, TokenLifeMs), bytes, result, batchResults);
    }
}

/// <summary>A token's command with what the table has of it, good until the table's next change.</summary>
internal ref struct TokenCall
{
    public ReadOnlySpan<byte> Key;

    /// <summary>What is stored under the key, and whether that still counts.</summary>
    public Record Stored;
    public bool IsKept;

    /// <summary>The fingerprint of the request that the token came with first.</summary>
    public readonly ulong Fingerprint => BinaryPrimitives.ReadUInt64LittleEndian(Stored.Value);
}
