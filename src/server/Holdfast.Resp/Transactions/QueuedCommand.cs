using Holdfast.Api;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Transactions;

/// <summary>How the reply of a queued command is made.</summary>
internal enum ReplyForm : byte
{
    /// <summary>It was known when the command was queued, and is kept as bytes.</summary>
    Known,

    /// <summary>It is known once EXEC runs, and is kept as bytes from then on.</summary>
    Late,

    /// <summary>It is carried out by itself when its turn in the reply comes: it is about all keys.</summary>
    OfAll,

    /// <summary>In the command's shape: of its last operation, or of the first one that failed.</summary>
    Shaped,

    /// <summary>It is the result of a listing.</summary>
    Listing,

    /// <summary>It is what the script gives.</summary>
    Script,

    /// <summary>The number of receivers of a message that the commit has published.</summary>
    Receivers,

    /// <summary>How many of its keys were there.</summary>
    Count,

    /// <summary>The values of its keys.</summary>
    Values,
}

/// <summary>A queued command, as far as its reply needs it.</summary>
/// <param name="Form">How its reply is made.</param>
/// <param name="Operation">Its operation, of which it may have several.</param>
/// <param name="Shape">The shape of a shaped reply.</param>
/// <param name="Length">How many operations it has, the bytes of a reply that is kept, or the receivers of its message.</param>
internal readonly record struct QueuedCommand(ReplyForm Form, Operation Operation, ReplyShape Shape, int Length);
