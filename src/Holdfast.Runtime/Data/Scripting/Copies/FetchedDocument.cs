using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Scripting.Copies;

/// <summary>Splits the log of a large document into edits that each fit into a turn of the engine.</summary>
internal sealed class FetchedDocument(FetchedKey key, ReadOnlyMemory<byte> log)
{
    /// <summary>About the length of an edit.</summary>
    public const int PartBytes = 512 << 10;

    private readonly ArrayBufferWriter<byte> _part = new();
    private ReadOnlyMemory<byte> _rest = log;

    public FetchedKey Key => key;

    public bool IsAtEnd { get; private set; }

    /// <summary>The body of the next call.</summary>
    public byte[] TakeEdit()
    {
        _part.ResetWrittenCount();
        EditLog.Begin(KeyType.Json, _part);
        for (var reader = new EditReader(_rest.Span); _part.WrittenCount < PartBytes && reader.TryRead(out EditItem step);)
        {
            EditLog.Add(step, _part);
        }

        // A reader takes its first byte as the type, so the last byte of this part stays.
        IsAtEnd = _part.WrittenCount < PartBytes;
        _rest = _rest[(_part.WrittenCount - sizeof(KeyType))..];
        return KeyContent.Edit(key.Name, _part.WrittenSpan, deadlineMs: 0);
    }
}
