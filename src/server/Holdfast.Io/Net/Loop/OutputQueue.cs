using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Buffers;
using Holdfast.Net.Linux;
using Holdfast.Primitives;

namespace Holdfast.Net.Loop;

/// <summary>A connection's output: a chain of chunks that is written at its end and sent from its front.</summary>
internal sealed unsafe class OutputQueue(LoopConnection owner) : IDirectWriter
{
    private const int MaxVectors = 64;

    /// <summary>To copy less costs less than the two system calls.</summary>
    private const int LeastDirectBytes = 256 * 1024;

    private OutputChunk? _first;
    private OutputChunk? _last;
    private bool _isClosed;

    internal long Pending { get; private set; }

    /// <summary>The bytes that the kernel has taken so far.</summary>
    internal long Sent { get; private set; }

    /// <summary>The bytes that were written so far. Deferred output counts with the memory that it holds, until it is sent.</summary>
    internal long Written => Sent + Pending - (_first?.Deferred?.Sent ?? 0);

    public void WriteLater(IEnumerable<ReadOnlyMemory<byte>> parts, int heldBytes)
    {
        var deferred = new DeferredOutput(parts.GetEnumerator(), heldBytes);
        if (!_isClosed && deferred.FetchMore())
        {
            Append(new OutputChunk(size: 0) { Deferred = deferred });
            Pending += heldBytes;
            owner.OnOutputWritten();
        }
    }

    public void WriteLong(ReadOnlySpan<byte> bytes)
    {
        if (SharedArrays.TryFind(bytes, out ArraySegment<byte> shared))
        {
            WriteLater([shared], shared.Count);
            return;
        }

        // An error stays, so the next flush meets it.
        if (bytes.Length >= LeastDirectBytes && owner.DirectDescriptor is { } fd && Send(fd, channel: null, OutputChunk.StandardBytes, out _) >= 0 && Pending == 0)
        {
            // No more than a flush sends: with 16 MiB at once, others waited twice as long.
            int sent = Math.Max(0, TcpSocket.Send(fd, bytes[..Math.Min(bytes.Length, owner.Loop.Options.WriteBytes)]));
            Sent += sent;
            bytes = bytes[sent..];
        }

        this.Write(bytes);
    }

    public void Advance(int count)
    {
        if (_isClosed)
        {
            return;
        }

        Invariant.Require(_last is not null && (uint)count <= (uint)_last.Free, "output advances within the span that was given out");
        _last.Written += count;
        Pending += count;
        owner.OnOutputWritten();
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        OutputChunk chunk = Room(sizeHint);
        return chunk.Bytes.AsSpan(chunk.Written);
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        OutputChunk chunk = Room(sizeHint);
        return chunk.Bytes.AsMemory(chunk.Written);
    }

    /// <summary>
    /// Sends as much as the kernel takes, at most about <paramref name="maxBytes"/>. Bytes sent, or a negated error number;
    /// <paramref name="isBlocked"/> when the kernel took less than it was offered.
    /// </summary>
    internal int Send(int fd, IByteChannel? channel, int maxBytes, out bool isBlocked)
    {
        int total = 0;
        isBlocked = false;
        while (Pending > 0 && total < maxBytes && !isBlocked)
        {
            DeferredOutput? deferred = _first!.Deferred;
            int sent = deferred is not null ? deferred.Send(fd, channel, out int offered)
                : channel is not null ? SendThrough(channel, fd, _first, out offered)
                : _first == _last ? SendOne(fd, _first, out offered)
                : SendMany(fd, maxBytes - total, out offered);
            if (sent < 0)
            {
                isBlocked = Errno.IsRetry(-sent);
                return isBlocked ? total : sent;
            }

            isBlocked = sent < offered;
            total += sent;
            Sent += sent;
            if (deferred is null)
            {
                Pending -= sent;
                Drop(sent);
            }
            else if (!deferred.FetchMore())
            {
                Pending -= deferred.HeldBytes;
                _first = _first.Next;
                Drop(sent: 0);
            }
        }

        return total;
    }

    /// <summary>Gives all memory back; what is written from now on is dropped.</summary>
    internal void Close()
    {
        _isClosed = true;
        Pending = 0;
        while (_first is { } chunk)
        {
            _first = chunk.Next;
            owner.Loop.Chunks.Return(chunk);
        }

        _last = null;
    }

    private OutputChunk Room(int sizeHint)
    {
        if (_last is not null && _last.Free >= Math.Max(sizeHint, 1))
        {
            return _last;
        }

        if (_isClosed)
        {
            // For a writer who has not heard of the end yet. Never from the pool: that writer may hold it for long.
            return _last = new OutputChunk(Math.Max(sizeHint, OutputChunk.StandardBytes));
        }

        return Append(owner.Loop.Chunks.Rent(sizeHint));
    }

    private OutputChunk Append(OutputChunk chunk)
    {
        if (_last is null)
        {
            _first = chunk;
        }
        else
        {
            _last.Next = chunk;
        }

        return _last = chunk;
    }

    private static int SendThrough(IByteChannel channel, int fd, OutputChunk chunk, out int offered)
    {
        offered = chunk.Pending;
        return channel.Send(fd, chunk.Bytes.AsMemory(chunk.Sent, offered));
    }

    private static int SendOne(int fd, OutputChunk chunk, out int offered)
    {
        offered = chunk.Pending;
        return TcpSocket.Send(fd, chunk.Bytes.AsSpan(chunk.Sent, offered));
    }

    private int SendMany(int fd, int maxBytes, out int offered)
    {
        Libc.IoVector* vectors = stackalloc Libc.IoVector[MaxVectors];
        Span<PinnedGCHandle<byte[]>> pins = stackalloc PinnedGCHandle<byte[]>[MaxVectors];
        int count = 0;
        offered = 0;
        for (OutputChunk? chunk = _first; chunk is { Deferred: null } && count < MaxVectors && offered < maxBytes; chunk = chunk.Next)
        {
            pins[count] = new PinnedGCHandle<byte[]>(chunk.Bytes);
            vectors[count] = new Libc.IoVector { Base = pins[count].GetAddressOfArrayData() + chunk.Sent, Length = chunk.Pending };
            offered += chunk.Pending;
            count++;
        }

        int sent = TcpSocket.Send(fd, vectors, count);
        foreach (ref PinnedGCHandle<byte[]> pin in pins[..count])
        {
            pin.Dispose();
        }

        return sent;
    }

    private void Drop(int sent)
    {
        while (_first is { Deferred: null } chunk && sent >= chunk.Pending)
        {
            sent -= chunk.Pending;
            _first = chunk.Next;
            owner.Loop.Chunks.Return(chunk);
        }

        if (_first is null)
        {
            _last = null;
        }
        else
        {
            _first.Sent += sent;
        }
    }
}
