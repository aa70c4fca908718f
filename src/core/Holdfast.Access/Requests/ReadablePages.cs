using System.Buffers;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>
/// Leaves out of the pages that a user gets over the native protocol what it may not read. A listing whose page has nothing else goes on by itself, since its reader
/// takes the last key of a page to ask for the next. Those of who doesn't know collections, which are left out for him, do so, too. Used by one thread.
/// </summary>
/// <param name="submit">Asks the store.</param>
public sealed class ReadablePages(Action<ReadOnlySpan<byte>> submit)
{
    private readonly Dictionary<ulong, byte[]> _open = [];
    private readonly ArrayBufferWriter<byte> _request = new();
    private readonly ArrayBufferWriter<byte> _page = new();

    /// <summary>Whether the reply to a request is a page that may hold something that a user may not read.</summary>
    public static bool NeedsFilter(User user, in Request request)
    {
        if (request.Operation is not (Operation.List or Operation.Scan or Operation.Changes))
        {
            return false;
        }

        Func<KeyType, RequiredCommands> needs = request.Operation == Operation.Changes ? RequestCommands.Watch : RequestCommands.ListValues;
        return Enum.GetValues<KeyType>().Any(type => type != KeyType.Space && !user.Permissions.ListedAt(needs(type), []).AllowsAll);
    }

    /// <summary>Whether a request's answer may be a page without pairs that is not the last, which its reader may not know of.</summary>
    public static bool MayBeEmpty(in Request request) =>
        request.Operation == Operation.List && request.Collections is null
        && request.Cut.IsNone && (request.Flags & RequestFlags.KeysOnly) == RequestFlags.None;

    /// <summary>Whether no page is being asked for.</summary>
    public bool IsIdle => _open.Count == 0;

    /// <summary>Asks for a page.</summary>
    public void Ask(User user, Request request)
    {
        if (request.Operation == Operation.List)
        {
            ReadOnlySpan<byte> start = request.Key;
            ReadOnlySpan<byte> end = request.Value;
            bool isAny = user.Permissions.ListedAt(RequestCommands.Of(request)!, start).TryNarrow(ref start, ref end);
            request.Flags &= start.SequenceEqual(request.Key) ? ~RequestFlags.None : ~RequestFlags.AfterStart;

            // From a key to itself there is nothing.
            request.Key = isAny ? start : "-"u8;
            request.Value = isAny ? end : "-"u8;
        }

        _request.ResetWrittenCount();
        request.Write(_request);
        _open[request.Id] = _request.WrittenSpan.ToArray();
        submit(_request.WrittenSpan);
    }

    /// <summary>Gives out a reply as the user may see it.</summary>
    /// <returns>False when its request goes on, and is answered later.</returns>
    public bool TryShow(User user, Reply reply, IBufferWriter<byte> output)
    {
        if (_open.Remove(reply.Id, out byte[]? asked) && reply.Fault == FaultCode.None)
        {
            _ = Request.TryRead(asked, out Request request, out _);
            _page.ResetWrittenCount();
            ReadOnlySpan<byte> last = request.Operation == Operation.Changes
                ? KeepChanges(user, reply.Payload)
                : KeepItems(user, RequestCommands.Of(request)!, reply.Payload);
            if (request.Operation == Operation.List && _page.WrittenCount == 0 && (reply.Flags & ReplyFlags.More) != ReplyFlags.None)
            {
                // A page of an earlier moment may hold nothing but the key to go on from.
                request.Key = reply.Number > 0 ? last : reply.Payload;
                request.Collections = request.Collections is { } collections ? collections with { From = 0, Of = default } : null;
                request.Flags = reply.Number > 0 ? request.Flags | RequestFlags.AfterStart : request.Flags & ~RequestFlags.AfterStart;
                Ask(user, request);
                return false;
            }

            reply.Payload = _page.WrittenSpan;
            if (request.Operation != Operation.Changes && RefuseElements(user, request, reply.Payload) is { } problem)
            {
                reply = new Reply { Id = reply.Id, Fault = FaultCode.Forbidden, Outcome = Outcome.NotApplied, Payload = problem };
            }
        }

        reply.Write(output);
        return true;
    }

    // Leaving such a key out would make an export incomplete, and a read of the key report that it doesn't exist.
    private static byte[]? RefuseElements(User user, in Request request, ReadOnlySpan<byte> page)
    {
        bool hasElements = request.Collections is { WithElements: true } && (request.Flags & RequestFlags.KeysOnly) == RequestFlags.None;
        while (hasElements && PageItem.TryRead(ref page, out PageItem item))
        {
            if (!user.Permissions.MayList(RequestCommands.ListValues(item.Type), item.Key))
            {
                string command = RequestCommands.ListValues(item.Type).Names.Last();
                return Encoding.UTF8.GetBytes($"user '{user.Name}' may not use '{command}' on at least one of these keys");
            }
        }

        return null;
    }

    /// <summary>Keeps the pairs that may be read; returns the last key of all.</summary>
    private ReadOnlySpan<byte> KeepItems(User user, RequiredCommands listing, ReadOnlySpan<byte> page)
    {
        ReadOnlySpan<byte> last = default;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            last = item.Key;
            if (user.Permissions.MayList(listing, item.Key))
            {
                item.Write(_page);
            }
        }

        return last;
    }

    private ReadOnlySpan<byte> KeepChanges(User user, ReadOnlySpan<byte> page)
    {
        while (ChangeItem.TryRead(ref page, out ChangeItem item))
        {
            if (user.Permissions.MayWatch(item))
            {
                item.Write(_page);
            }
        }

        return default;
    }
}
