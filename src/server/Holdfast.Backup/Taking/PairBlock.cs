using System.Buffers;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Taking;

/// <summary>The deadline of a listed key in ms since the Unix epoch; zero if it doesn't expire.</summary>
internal delegate ulong DeadlineReader(in PageItem pair, in Reply listing);

/// <summary>Gathers pairs of one partition as changes that make them, some of which the writer then gets at once.</summary>
internal sealed class PairBlock(DataWriter writer, int partition)
{
    private const int MostBytes = 1 << 20;

    private readonly ArrayBufferWriter<byte> _changes = new();
    private readonly ArrayBufferWriter<byte> _log = new();

    /// <summary>The revision to store in place of each pair's own; null to keep those.</summary>
    public Revision? Revision { get; init; }

    /// <summary>How many were added.</summary>
    public long Count { get; private set; }

    /// <summary>The bytes that they take.</summary>
    public long Bytes { get; private set; }

    /// <summary>Adds a pair of a page, or a part of one.</summary>
    public void Add(in PageItem pair, ulong deadlineMs)
    {
        Add(new ChangeItem
        {
            Kind = pair.Type == KeyType.String && !pair.IsStringPart ? ChangeKind.Put : ChangeKind.Edit,
            Revision = Revision ?? pair.Revision,

            // Only the last part has it: the key must not expire in between.
            DeadlineMs = pair.Next > 0 ? 0 : deadlineMs,
            Key = pair.Key,
            Value = pair.IsStringPart ? StringParts.LogOf(pair, _log) : pair.Value,
        });
    }

    /// <summary>Adds that a key has expired.</summary>
    public void AddExpiry(byte[] key, Revision revision) =>
        Add(new ChangeItem { Kind = ChangeKind.Expire, Revision = revision, Key = key });

    /// <summary>Adds the pairs of a listing's reply. Returns where the listing continues; null at its end.</summary>
    public ListPlace? AddPage(byte[] answer, DeadlineReader deadlineOf, KeyWalk.Pass? pass = null)
    {
        Reply reply = ClusterCalls.ReplyOf(answer);
        if (reply.Number == 0 && (reply.Flags & ReplyFlags.More) != ReplyFlags.None)
        {
            // The listing has only skipped keys, and the payload is the next one.
            return ListPlace.At(reply.Payload.ToArray());
        }

        ReadOnlySpan<byte> page = reply.Payload;
        PageItem last = default;
        while (PageItem.TryRead(ref page, out PageItem pair))
        {
            last = pair;
            if (pass?.Includes(pair.Key) == false)
            {
                last.Next = 0;
                continue;
            }

            Add(pair, deadlineOf(pair, reply));
        }

        return (reply.Flags & ReplyFlags.More) == ReplyFlags.None ? null : ListPlace.After(last);
    }

    /// <summary>Adds the rest of one key, however much that is.</summary>
    /// <param name="calls">The cluster.</param>
    /// <param name="kept">The moment to read; null for the present.</param>
    /// <param name="start">The key, or a place inside it.</param>
    /// <param name="deadlineOf">When it expires.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <exception cref="BackupRefusedException">The moment isn't kept any more, or the key has changed.</exception>
    public async Task AddAsync(ClusterCalls calls, Moment? kept, ListPlace start, DeadlineReader deadlineOf, CancellationToken cancellation)
    {
        ListPlace? next = start;
        while (next is { } place)
        {
            next = Take(await calls.ListKeyAsync(place, kept, cancellation), start.Key, deadlineOf);
            await WriteAsync(isLast: false, cancellation);
        }
    }

    /// <summary>Adds a key's current string from one reply. Returns false if it has none, or one that is too long for that.</summary>
    public async Task<bool> TryAddStringAsync(ClusterCalls calls, byte[] key, DeadlineReader deadlineOf, CancellationToken cancellation)
    {
        byte[] answer;
        try
        {
            ListPlace place = ListPlace.At(key) with { WithWholeStrings = true };
            answer = await calls.ListKeyAsync(place, kept: null, cancellation);
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ValueTooLarge)
        {
            return false;
        }

        // It is stored in parts, because a restore may skip a put that has the revision of parts that were added before.
        for (int at = 0; TryFind(answer, key, out PageItem pair) && pair.Type == KeyType.String; at += PageItem.StringPartBytes)
        {
            if (pair.Value.Length > PageItem.StringPartBytes)
            {
                int end = Math.Min(at + PageItem.StringPartBytes, pair.Value.Length);
                (pair.Elements, pair.Next) = (pair.Value.Length, end < pair.Value.Length ? end : 0);
                pair.Value = pair.Value[at..end];
            }

            Add(pair, deadlineOf(pair, ClusterCalls.ReplyOf(answer)));
            if (pair.Next == 0)
            {
                return true;
            }

            await WriteAsync(isLast: false, cancellation);
        }

        return false;
    }

    /// <summary>Gives the writer what was added, once that is enough or the last.</summary>
    public async Task WriteAsync(bool isLast, CancellationToken cancellation)
    {
        if (_changes.WrittenCount >= MostBytes || (isLast && _changes.WrittenCount > 0))
        {
            await writer.AddAsync(partition, _changes.WrittenMemory, cancellation);
            _changes.ResetWrittenCount();
        }
    }

    private static bool TryFind(byte[] answer, byte[] key, out PageItem pair)
    {
        ReadOnlySpan<byte> page = ClusterCalls.ReplyOf(answer).Payload;
        return PageItem.TryRead(ref page, out pair) && pair.Key.SequenceEqual(key);
    }

    private void Add(in ChangeItem change)
    {
        int before = _changes.WrittenCount;
        change.Write(_changes);
        Count++;
        Bytes += _changes.WrittenCount - before;
    }

    private ListPlace? Take(byte[] answer, byte[] key, DeadlineReader deadlineOf)
    {
        if (!TryFind(answer, key, out PageItem pair))
        {
            // It wasn't there, or the page says where the next one is.
            return null;
        }

        Add(pair, deadlineOf(pair, ClusterCalls.ReplyOf(answer)));
        return pair.Next > 0 ? ListPlace.After(pair) : null;
    }
}
