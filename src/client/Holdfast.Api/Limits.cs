namespace Holdfast.Api;

/// <summary>The bounds of the contract that every front end checks and the engine checks again.</summary>
public static class Limits
{
    /// <summary>The longest stored key, in bytes, with the prefix of its database. The shortest is one byte.</summary>
    public const int MaxKeyBytes = 40 * 1024;

    /// <summary>The longest key below level 15.</summary>
    public const int MaxShortKeyBytes = 4096;

    /// <summary>The longest name or pattern of a channel, in bytes.</summary>
    public const int MaxChannelBytes = 16_384;

    /// <summary>The longest value in bytes, unless the operator sets a lower limit.</summary>
    public const int DefaultMaxValueBytes = 64 * 1024 * 1024;

    /// <summary>The longest value below level 18.</summary>
    public const int MaxSmallValueBytes = 16 * 1024 * 1024;

    /// <summary>The longest idempotency key, in bytes.</summary>
    public const int MaxTokenBytes = 255;

    /// <summary>The most operations in a batch: room for 100,000 commands that each have a watched key.</summary>
    public const int MaxBatchOperations = 250_000;

    /// <summary>The most operations in a batch below level 15, and in a merged round.</summary>
    public const int MaxSmallBatchOperations = 10_000;

    /// <summary>The most keys of a command such as SUNION, which opens all of them without interruption.</summary>
    public const int MaxCallKeys = 100_000;

    /// <summary>The most keys of a transaction that runs on copies. It reads them all at once, with two requests each.</summary>
    public const int MaxCopiedKeys = 65_535;

    /// <summary>The most items or commands in the JSON body of an HTTP request.</summary>
    public const int MaxJsonItems = 10_000;

    /// <summary>The most bytes that the operations of a batch have in all, as <see cref="Request"/> encodes them.</summary>
    /// <remarks>A prepared batch and a stored reply are single records, which hold up to 512 MiB.</remarks>
    public const int MaxBatchBytes = 500 * 1024 * 1024;

    /// <summary>The same below level 18.</summary>
    public const int MaxSmallBatchBytes = 24 * 1024 * 1024;

    /// <summary>The longest payload of a reply, such as the results of a batch.</summary>
    public const int MaxReplyBytes = 500 * 1024 * 1024;

    /// <summary>The same below level 18, and for etcd. With its headers it fits into one frame.</summary>
    public const int MaxSmallReplyBytes = (32 * 1024 * 1024) - 1024;

    /// <summary>How long a request may take in ms when the client names no deadline.</summary>
    public const int DefaultTimeoutMs = 5000;

    /// <summary>The most bytes of items that one page of a listing carries.</summary>
    public const int PageBytes = 256 * 1024;

    /// <summary>The most bytes of a value that a listing shows in place of the whole.</summary>
    public const int MaxPreviewBytes = 4096;
}
