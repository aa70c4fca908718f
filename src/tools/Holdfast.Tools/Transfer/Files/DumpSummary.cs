using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Files;

/// <summary>What an RDB file has besides its values.</summary>
internal sealed class DumpSummary
{
    /// <summary>The number of keys.</summary>
    public long Keys { get; set; }

    /// <summary>Whether it has definitions of search indexes.</summary>
    public bool HasIndexes { get; set; }

    /// <summary>The JSON module that goes with the server's version.</summary>
    public DocumentModule Documents { get; set; } = DocumentModule.Other;

    /// <summary>The code of each library of functions.</summary>
    public List<byte[]> Libraries { get; } = [];

    /// <summary>The database of the replicated commands that follow. A replica relays its primary's stream without a new SELECT.</summary>
    public int StreamDatabase { get; set; }

    /// <summary>Whether Redis wrote it as the base of an append-only file.</summary>
    public bool IsAppendOnlyBase { get; set; }

    /// <summary>The byte and the line at which something else follows it; null if nothing does.</summary>
    public (long Offset, long Line)? Tail { get; set; }
}
