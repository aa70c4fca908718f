using System.Globalization;
using System.Text;

namespace Holdfast.Api;

/// <summary>
/// Error texts that are part of the replicated state: a session keeps them with its results, and the state checksum covers them. Replicas
/// of different versions would diverge if one changed, so they are frozen, and front ends show <see cref="Explain"/> instead.
/// Nodes of 0.4.0 also identify some limits in their replies only by the text. This is the one place that reads such texts.
/// </summary>
public static class StoredErrors
{
    /// <summary>The result of a command exceeds the limit for a reply.</summary>
    public static ReadOnlySpan<byte> ResultTooLong => "the result would be longer than 32 MiB: ask for parts of it"u8;

    /// <summary>The strings that a command reads exceed the limit.</summary>
    public static ReadOnlySpan<byte> ValuesTooLarge => "the values of all keys together exceed 64 MiB"u8;

    /// <summary>A transaction has used up its budget for reading and copying values.</summary>
    public static ReadOnlySpan<byte> BudgetUsed =>
        "earlier commands of the transaction have read and copied 64 MiB of values, which is the limit"u8;

    /// <summary>The strings of LCS exceed the limit.</summary>
    public static ReadOnlySpan<byte> LcsTooLong => "the strings are too long for LCS: their lengths multiplied are at most 16777216"u8;

    /// <summary>The elements of SORT exceed the limit.</summary>
    public static ReadOnlySpan<byte> SortTooLarge => "the elements have more than 2 GiB together, which is too much to sort"u8;

    /// <summary>SORT or LCS would need too much temporary memory.</summary>
    public static ReadOnlySpan<byte> WorkMemoryExceeded => "the command needs too much working memory"u8;

    /// <summary>The start of the errors for the limits of JSON commands.</summary>
    public static ReadOnlySpan<byte> JsonLimitPrefix => "JSON limit exceeded: "u8;

    /// <summary>A key is too large to serialize.</summary>
    public static ReadOnlySpan<byte> KeyTooLarge => "the key holds more than 24 MiB, which one change can't take elsewhere"u8;

    /// <summary>The edits of a collection name an unknown type.</summary>
    public static ReadOnlySpan<byte> EditTypeUnknown => "the log is of a type that this version doesn't know"u8;

    /// <summary>The edits of a collection are malformed, or were made for other contents.</summary>
    public static ReadOnlySpan<byte> EditMismatch => "the log can't be read, or is of another state of the key"u8;

    /// <summary>The name of a stream's group or consumer exceeds the limit.</summary>
    public static ReadOnlySpan<byte> NameTooLong => "the name of a group or consumer has at most 1024 bytes"u8;

    /// <summary>An ordinary command would write a key under <see cref="SpaceName.Prefix"/>.</summary>
    public static ReadOnlySpan<byte> ReservedKey => @"keys that start with \xffdb16: are reserved for etcd keyspaces"u8;

    /// <summary>A <see cref="SpaceDraft"/> doesn't exist.</summary>
    public static ReadOnlySpan<byte> DraftExpired => "the restore or import was idle for 10 minutes, or has ended; start it again"u8;

    /// <summary>The start of every error for a result that one reply can't hold, except those of batches.</summary>
    private static ReadOnlySpan<byte> ReplyPrefix => "the reply would be longer than "u8;

    private static ReadOnlySpan<byte> OverBudgetPrefix => "the reply would be longer than the node's buffer limit of "u8;

    /// <summary>The result of a command exceeds what the node that serves it can buffer.</summary>
    public static byte[] ResultOverBudget(int maxBytes) =>
    [
        .. OverBudgetPrefix, .. Encoding.ASCII.GetBytes(maxBytes.ToString(CultureInfo.InvariantCulture)),
        .. " bytes; request less at a time, give the node more memory, or raise --max-buffer-memory"u8,
    ];

    /// <summary>Whether a detail is from <see cref="ResultOverBudget"/>.</summary>
    public static bool IsOverBudget(ReadOnlySpan<byte> detail) => detail.StartsWith(OverBudgetPrefix);

    /// <summary>Whether a request failed because its result is too long, so that a request for less may succeed.</summary>
    public static bool IsReplyTooLong(ReadOnlySpan<byte> detail) =>
        detail.SequenceEqual(ResultTooLong) || detail.StartsWith(ReplyPrefix) || detail.StartsWith("the results exceed "u8);

    /// <summary>Whether a <see cref="FaultCode.ValueTooLarge"/> is about one string, for which Redis has an error of its own.</summary>
    public static bool IsStringTooLong(ReadOnlySpan<byte> detail) =>
        detail.IsEmpty || detail.StartsWith("the value has "u8) || detail.StartsWith("the value would "u8);

    /// <summary>Whether a function's error reports a limit of Holdfast, and not a mistake that Redis would report too.</summary>
    public static bool IsLimit(ReadOnlySpan<byte> detail) =>
        detail.SequenceEqual(ResultTooLong) || detail.SequenceEqual(ValuesTooLarge) || detail.SequenceEqual(BudgetUsed)
        || detail.SequenceEqual(LcsTooLong) || detail.SequenceEqual(SortTooLarge) || detail.SequenceEqual(KeyTooLarge)
        || detail.SequenceEqual(NameTooLong) || Ascii.Equals(detail, SortedElements.TooMany) || IsOverBudget(detail)
        || detail.SequenceEqual(WorkMemoryExceeded) || detail.StartsWith(JsonLimitPrefix);

    /// <summary>Returns the text to show for the detail of an error: the explanation of a stored text, or else the detail itself.</summary>
    public static ReadOnlySpan<byte> Explain(ReadOnlySpan<byte> detail) =>
        detail.SequenceEqual(ResultTooLong)
            ? "the reply would be longer than the limit of 500 MiB; request fewer elements at a time"u8
        : detail.SequenceEqual(ValuesTooLarge)
            ? "the values of the command's keys exceed the limit of 1 GiB in total; use fewer keys"u8
        : detail.SequenceEqual(BudgetUsed) ? "the transaction has reached its limit for values read and copied; split it"u8
        : detail.SequenceEqual(LcsTooLong)
            ? "the strings are too long for LCS: the product of their lengths must not exceed 134217728"u8
        : detail.SequenceEqual(WorkMemoryExceeded)
            ? "the command needs too much working memory: the limit is 500 MiB, or half of the smallest node's --max-buffer-memory"u8
        : detail.SequenceEqual(SortTooLarge) ? "the elements are too large to sort: the limit is 2 GiB in total"u8
        : detail.SequenceEqual(KeyTooLarge)
            ? "the key's value is too large for this command: the limit is 499 MiB"u8
        : detail.SequenceEqual(EditTypeUnknown) ? "the node does not support this type of collection; upgrade Holdfast"u8
        : detail.SequenceEqual(EditMismatch) ? "the changes to the collection are malformed, or do not match its current contents"u8
        : detail.SequenceEqual(NameTooLong) ? "the name of a group or consumer must not be longer than 1024 bytes"u8
        : detail;
}
