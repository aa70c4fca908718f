using Holdfast.Access;
using Holdfast.Primitives;

namespace Holdfast.Resp.Tracking;

// When invalidations go out. One that overtook the reply of a read would leave the client with a value that nothing invalidates, so each waits for the replies
// of all commands that were pending when it came.
internal sealed partial class TrackingClient
{
    private const int NoticeBytes = 64;

    private readonly Queue<Notice> _notices = new();
    private readonly List<byte[]> _due = [];
    private int _waitingBytes;
    private bool _isAllDue;
    private User _user = access.Login.User;

    // Its own flush has invalidated all keys, and it has read none since: the feed's report of that flush is no news.
    private bool _isEmptied;

    /// <summary>A key that it tracks has changed.</summary>
    public void OnChanged(byte[] key, Revision revision) => Enqueue(key, revision);

    /// <summary>The table has no room for a key any more.</summary>
    public void OnEvicted(TrackedKey key)
    {
        Forget(key);
        Enqueue(key.Name, Revision.None);
    }

    /// <summary>Any key may have changed, and the table is empty.</summary>
    /// <param name="isUrgent">Whether to say so ahead of the pending replies, too: at a node that is cut off they take seconds.</param>
    public void OnCleared(bool isUrgent)
    {
        _isAllDue |= isUrgent;
        _keys = [];
        Enqueue([], Revision.None);
    }

    /// <summary>Sends the invalidations that may follow the replies so far. They don't wait for a blocked command.</summary>
    public void SendDue()
    {
        if (_hasEnded || replies.IsReplyIncomplete)
        {
            return;
        }

        (ulong firstPending, bool isBlocked) = (replies.First, replies.Blocked is not null);
        EndScriptsBefore(firstPending);
        while (Writes.TakeBefore(firstPending) is { } changes)
        {
            foreach (OwnChange change in changes)
            {
                TakeOwn(change, firstPending);
            }
        }

        while (_notices.TryPeek(out Notice notice) && (notice.After <= firstPending || isBlocked))
        {
            _waitingBytes -= NoticeBytes + _notices.Dequeue().Key.Length;
            Take(notice, firstPending);
        }

        if (_isAllDue || _due.Count > 0)
        {
            Send();
        }
    }

    private void Enqueue(byte[] key, Revision revision)
    {
        // Rather than hold so many that the client would be cut off for them, invalidate all keys.
        if (_waitingBytes > context.Options.MaxWaitingMessageBytes / 4)
        {
            _notices.Clear();
            (_waitingBytes, key, revision) = (0, [], Revision.None);
        }

        _notices.Enqueue(new Notice(replies.Next, key, revision));
        _waitingBytes += NoticeBytes + key.Length;
        _tracker.WakeLater(this);
    }

    private void TakeOwn(OwnChange change, ulong firstPending)
    {
        if (change.Key.Length == 0)
        {
            _isAllDue = true;
            _isEmptied = !Has(TrackingOptions.Broadcast) && !(_lastRead >= firstPending);
            if (_isEmptied)
            {
                ForgetKeys();
            }

            return;
        }

        if (!Has(TrackingOptions.NoLoop))
        {
            Invalidate(change.Key, firstPending);
        }

        if (change.Revision != Revision.None && (change.IsCertain || !Has(TrackingOptions.NoLoop)))
        {
            Writes.Settle(change.Key, change.Revision);
        }
    }

    private void Take(Notice notice, ulong firstPending)
    {
        if (notice.Key.Length == 0)
        {
            _isAllDue |= !_isEmptied;
            _isEmptied = false;
        }
        else if (notice.Revision == Revision.None)
        {
            _due.Add(notice.Key);
        }
        else if (!Writes.TakeSettled(notice.Key, notice.Revision))
        {
            Invalidate(notice.Key, firstPending);
        }
    }

    private void Invalidate(byte[] key, ulong firstPending)
    {
        ReadOnlySpan<byte> name = KeyDatabase.NameOf(key);
        if (Has(TrackingOptions.Broadcast))
        {
            if (Tracks(name))
            {
                _due.Add(name.ToArray());
            }
        }
        else if (FindKey(name) is { } tracked)
        {
            _due.Add(tracked.Name);

            // A read that is still pending gives the client the key again.
            if (_keys[tracked] < firstPending)
            {
                Forget(tracked);
            }
        }
    }

    private void Send()
    {
        byte[][] names = [.. _due];
        bool isAll = _isAllDue;
        _due.Clear();
        _isAllDue = false;
        if (!sender.CheckAccess())
        {
            return;
        }

        if (Has(TrackingOptions.Broadcast))
        {
            // The client may have cached keys whose changes it may no longer hear of.
            isAll |= !access.Login.User.HasRightsOf(_user);
            _user = access.Login.User;
        }

        if (isAll)
        {
            Send(null);
        }
        else if (Has(TrackingOptions.Broadcast))
        {
            Array.Sort(names, ByBytes);
            IEnumerable<byte[]> readable = names.Distinct(BytesComparer.Instance).Where(name => access.MayRead(name));
            foreach (IGrouping<int, byte[]> ofPrefix in readable.GroupBy(name => PrefixOf(name)))
            {
                Send([.. ofPrefix]);
            }
        }
        else
        {
            Array.ForEach(names, name => Send([name]));
        }
    }

    /// <summary>Sends one message; null stands for all keys.</summary>
    private void Send(byte[][]? names)
    {
        if (_hasEnded)
        {
            return;
        }

        if (Redirect == 0)
        {
            sender.Send(names);
        }
        else if (!sender.TryRedirect(Redirect, names))
        {
            IsRedirectBroken = true;
            sender.SendBrokenRedirect(Redirect);
        }
    }

    /// <summary>An invalidation that waits.</summary>
    /// <param name="After">It goes out once the commands before that number are answered.</param>
    /// <param name="Key">The key; empty for all keys.</param>
    /// <param name="Revision">The change; none when the key has left the table, and <paramref name="Key"/> is its name alone.</param>
    private readonly record struct Notice(ulong After, byte[] Key, Revision Revision);
}
