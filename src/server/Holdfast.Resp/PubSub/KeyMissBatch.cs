using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Resp.PubSub;

/// <summary>Keys that reads did not find, encoded as they are broadcast: each with its length as a little-endian u32.</summary>
internal sealed class KeyMissBatch
{
    // A script can read any number of keys. The misses beyond this size are dropped, and the subscribers disconnected.
    private const int MaxBytes = 4 << 20;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    /// <summary>The encoded keys.</summary>
    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    /// <summary>Whether it takes no more keys.</summary>
    public bool IsFull => _bytes.WrittenCount >= MaxBytes;

    /// <summary>Adds a key with its database prefix.</summary>
    public void Add(ReadOnlySpan<byte> key)
    {
        if (!IsFull)
        {
            var writer = new ByteWriter(_bytes.GetSpan(sizeof(uint) + key.Length));
            writer.Bytes32(key);
            _bytes.Advance(writer.Written);
        }
    }

    /// <summary>Takes the keys that another node has encoded, instead of its own.</summary>
    public void Replace(ReadOnlySpan<byte> encoded)
    {
        Clear();
        _bytes.Write(encoded);
    }

    /// <summary>Removes all keys.</summary>
    public void Clear() => _bytes.ResetWrittenCount();
}
