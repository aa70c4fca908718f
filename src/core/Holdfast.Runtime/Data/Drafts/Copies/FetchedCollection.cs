using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>Splits the log of a large collection into edits that each fit into a turn of the engine.</summary>
internal sealed class FetchedCollection(FetchedKey key, ReadOnlyMemory<byte> log)
{
    /// <summary>About the length of an edit.</summary>
    public const int PartBytes = 512 << 10;

    private const int MaxPartSteps = 4096;

    private readonly ArrayBufferWriter<byte> _part = new();
    private readonly KeyType _type = (KeyType)log.Span[0];
    private ReadOnlyMemory<byte> _rest = log;

    public FetchedKey Key => key;

    public bool IsAtEnd => _rest.Length == sizeof(KeyType);

    /// <summary>The body of the next call.</summary>
    public byte[] TakeEdit()
    {
        _part.ResetWrittenCount();
        EditLog.Begin(_type, _part);
        var reader = new EditReader(_rest.Span);
        for (int steps = 0; steps < MaxPartSteps && _part.WrittenCount < PartBytes && reader.TryRead(out EditItem step); steps++)
        {
            EditLog.Add(step, _part);
        }

        Invariant.Require(!reader.Failed, "a leader describes a key with a valid log");

        // A reader takes its first byte as the type, so the last byte of this part stays.
        _rest = _rest[(_part.WrittenCount - sizeof(KeyType))..];
        return KeyContent.Edit(key.Name, _part.WrittenSpan, deadlineMs: 0);
    }
}
