using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>
/// The reads that a session has submitted since its last write. Only those can run again without a change of order. Nearly all reads are
/// never looked at again, so recording only appends bytes, and <see cref="Index"/> does the rest.
/// </summary>
internal sealed class ReadJournal : IDisposable
{
    /// <summary>A pipeline that never pauses is compacted at this size.</summary>
    private const int MaxBytes = 256 << 10;

    private const int OperationOffset = 5;
    private const int IdOffset = 8;

    // The ids of the reads that have their replies.
    private readonly PooledBuffer _replied = NewBuffer();
    private PooledBuffer _reads = NewBuffer();
    private int _open;

    /// <summary>Records requests that are about to be routed.</summary>
    public void Submitted(ReadOnlySpan<byte> requests)
    {
        int first = 0;
        for (int at = 0, end; at < requests.Length; at = end, _open++)
        {
            end = at + LengthOf(requests[at..]);
            var operation = (Operation)requests[at + OperationOffset];
            if (operation is Operation.Get or Operation.Measure or Operation.Deadline or Operation.Query
                || (operation is Operation.List or Operation.Scan && IsRepeatable(requests[at..end])))
            {
                continue;
            }

            Clear();
            first = operation == Operation.Batch && IsRepeatable(requests[at..end]) ? at : end;
        }

        int length = requests.Length - first;
        if (length > 0 && (_reads.Written.Length + length <= MaxBytes || TryCompact(length)))
        {
            requests[first..].CopyTo(_reads.GetSpan(length));
            _reads.Advance(length);
        }
    }

    /// <summary>Records replies that go to the client.</summary>
    public void Delivered(ReadOnlySpan<byte> replies)
    {
        bool hasReads = !_reads.Written.IsEmpty;
        for (; !replies.IsEmpty; replies = replies[LengthOf(replies)..], _open--)
        {
            if (hasReads)
            {
                AddReplied(BinaryPrimitives.ReadUInt64LittleEndian(replies[IdOffset..]));
            }
        }

        if (_open <= 0)
        {
            _open = 0;
            Clear();
        }
    }

    /// <summary>Records a reply that was dropped. Its read stays open in the <see cref="Index"/>.</summary>
    public void Dropped() => _open--;

    /// <summary>Records that a reply will come without a call of <see cref="Submitted"/>.</summary>
    public void ExpectReply() => _open++;

    /// <summary>The reads in the order of their submission.</summary>
    public List<JournaledRead> Index()
    {
        ulong[] replied = [.. MemoryMarshal.Cast<byte, ulong>(_replied.Written)];
        Dictionary<ulong, int> replies = replied.CountBy(static id => id).ToDictionary();
        List<JournaledRead> reads = [];
        ReadOnlySpan<byte> all = _reads.Written;
        for (int at = 0; at < all.Length; at += reads[^1].Length)
        {
            // A client may use an id again once it has the reply.
            ulong id = BinaryPrimitives.ReadUInt64LittleEndian(all[(at + IdOffset)..]);
            int left = replies.GetValueOrDefault(id);
            replies[id] = left - 1;
            reads.Add(new JournaledRead(id, at, LengthOf(all[at..]), IsOpen: left <= 0));
        }

        return reads;
    }

    /// <summary>The encoded request, until the journal changes.</summary>
    public ReadOnlySpan<byte> BytesOf(in JournaledRead read) => _reads.Written.Slice(read.Offset, read.Length);

    /// <summary>Forgets all reads, so that none of them can run again.</summary>
    public void Clear()
    {
        _reads.Clear();
        _replied.Clear();
    }

    /// <inheritdoc/>
    public void Dispose() => Clear();

    /// <summary>The length of an encoded request or reply.</summary>
    public static int LengthOf(ReadOnlySpan<byte> message) => sizeof(uint) + BinaryPrimitives.ReadInt32LittleEndian(message);

    private static PooledBuffer NewBuffer() => new(leastBytes: 256, keptBytes: 256);

    // A page of a kept snapshot can't be read twice: the last page ends the snapshot.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static bool IsRepeatable(ReadOnlySpan<byte> encoded)
    {
        _ = Request.TryRead(encoded, out Request request, out _);
        return request.Operation == Operation.Batch ? BatchCheck.OnlyReads(request) : request.Cut.IsNone;
    }

    /// <summary>Keeps the reads from the first open one on, up to half the journal. False if the new bytes don't fit.</summary>
    private bool TryCompact(int newBytes)
    {
        int from = _reads.Written.Length + newBytes - (MaxBytes / 2);
        JournaledRead[] kept = [.. Index().SkipWhile(read => !read.IsOpen || read.Offset < from)];
        PooledBuffer rest = NewBuffer();
        if (kept.Length > 0)
        {
            ReadOnlySpan<byte> bytes = _reads.Written[kept[0].Offset..];
            bytes.CopyTo(rest.GetSpan(bytes.Length));
            rest.Advance(bytes.Length);
        }

        Clear();
        _reads = rest;
        foreach (JournaledRead read in kept.Where(static read => !read.IsOpen))
        {
            AddReplied(read.Id);
        }

        return newBytes <= MaxBytes;
    }

    private void AddReplied(ulong id)
    {
        MemoryMarshal.Write(_replied.GetSpan(sizeof(ulong)), in id);
        _replied.Advance(sizeof(ulong));
    }
}

/// <summary>A read in a <see cref="ReadJournal"/>.</summary>
internal readonly record struct JournaledRead(ulong Id, int Offset, int Length, bool IsOpen);
