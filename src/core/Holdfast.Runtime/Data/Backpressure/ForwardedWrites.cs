using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>The bytes that the writes of other nodes take in a leader's log until they are applied (docs/adr/0016).</summary>
internal sealed class ForwardedWrites
{
    private readonly EntryBytes _small = new();
    private readonly EntryBytes _large = new();

    public void Add(LogIndex index, int bytes, bool isLarge) => (isLarge ? _large : _small).Add(index, bytes);

    public long BytesAfter(LogIndex applied, bool isLarge) => (isLarge ? _large : _small).BytesAfter(applied);

    public long BytesAfter(LogIndex applied) => _small.BytesAfter(applied) + _large.BytesAfter(applied);

    public void Clear()
    {
        _small.Clear();
        _large.Clear();
    }
}
