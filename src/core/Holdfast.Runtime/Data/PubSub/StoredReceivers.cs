using System.Runtime.InteropServices;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.PubSub;

/// <summary>
/// The receivers of a leader's recent commits, by session number. A retry gets its result from the log's state, which doesn't have them.
/// </summary>
internal sealed class StoredReceivers
{
    /// <summary>Everything is dropped beyond this, because a session that has ended leaves its last commits behind.</summary>
    private const long MaxBytes = 1 << 20;

    private const int EntryBytes = 128;

    /// <summary>Behind a slow write, a session's oldest commits are dropped, so that it doesn't cause all to be dropped.</summary>
    private const int MaxCommitsPerSession = 4096;

    private readonly Dictionary<ulong, Queue<(ulong Sequence, byte[] Items)>> _sessions = [];
    private long _bytes;

    /// <summary>Stores the items of a commit, and drops those that its session won't retry.</summary>
    public void Add(in SessionNumber number, byte[] items)
    {
        if (number.IsNone)
        {
            return;
        }

        if (_bytes > MaxBytes)
        {
            _sessions.Clear();
            _bytes = 0;
        }

        Queue<(ulong Sequence, byte[] Items)> commits =
            CollectionsMarshal.GetValueRefOrAddDefault(_sessions, number.Session, out _) ??= new();
        while (commits.Count >= MaxCommitsPerSession || (commits.Count > 0 && commits.Peek().Sequence < number.LowestOpen))
        {
            _bytes -= EntryBytes + commits.Dequeue().Items.Length;
        }

        commits.Enqueue((number.Sequence, items));
        _bytes += EntryBytes + items.Length;
    }

    /// <summary>The items of a retry's first attempt, which have this length; null if they aren't stored.</summary>
    public byte[]? Find(in SessionNumber number, int length)
    {
        if (_sessions.TryGetValue(number.Session, out Queue<(ulong Sequence, byte[] Items)>? commits))
        {
            foreach ((ulong sequence, byte[] items) in commits)
            {
                // A native client can reuse a number for other messages.
                if (sequence == number.Sequence && items.Length == length)
                {
                    return items;
                }
            }
        }

        return null;
    }
}
