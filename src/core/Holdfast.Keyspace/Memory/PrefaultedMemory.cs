namespace Holdfast.Keyspace;

/// <summary>
/// Memory for the large result or element that one command is about to store. The first touch of new memory can cost ten times
/// as much as a copy, so it is done in slices beforehand. A wrong expectation only costs time.
/// </summary>
internal sealed unsafe class PrefaultedMemory(KeyspaceArena arena)
{
    private const int SliceBytes = 4 << 20;
    private const int MinBytes = 2 * LargeCopies.MinBytes;

    // A block is larger than expected by this fraction, for the record's own header.
    private const int SlackDivisor = 128;

    private readonly Queue<int> _expected = new();
    private readonly List<(nint Start, int Bytes)> _blocks = [];
    private int _untouchedBytes;
    private bool _isTakenOver;

    /// <summary>Whether <see cref="Step"/> has nothing to do.</summary>
    public bool IsReady => _expected.Count == 0 && _untouchedBytes == 0;

    /// <summary>Makes a block ready if it is huge. The running call may pause or be aborted meanwhile.</summary>
    public static Scope Prepare(KeyspaceArena arena, long bytes, WorkMeter meter) =>
        bytes < MinBytes ? default : new PrefaultedMemory(arena).Fill(bytes, meter);

    /// <summary>Announces a record of about this size.</summary>
    public void Expect(long bytes)
    {
        if (!_isTakenOver && bytes is >= MinBytes and <= int.MaxValue / 2)
        {
            _expected.Enqueue((int)(bytes + (bytes / SlackDivisor)));
        }
    }

    /// <summary>Takes the blocks that are ready from an earlier run of the same command, and then expects no others.</summary>
    public void TakeOver(PrefaultedMemory earlier)
    {
        if (earlier is { IsReady: true, _blocks.Count: > 0 })
        {
            _blocks.AddRange(earlier._blocks);
            earlier._blocks.Clear();
            (_isTakenOver, arena.Prefaulted) = (true, this);
        }
    }

    /// <summary>Touches a slice of the memory. True once all of it is ready, and offered to the arena.</summary>
    public bool Step()
    {
        if (_untouchedBytes == 0 && _expected.TryDequeue(out _untouchedBytes))
        {
            _blocks.Add(((nint)arena.TakeLarge((nuint)_untouchedBytes), _untouchedBytes));
        }

        if (_untouchedBytes > 0)
        {
            int bytes = Math.Min(SliceBytes, _untouchedBytes);
            _untouchedBytes -= bytes;
            LargeCopies.Prefault(new Span<byte>((byte*)_blocks[^1].Start + _untouchedBytes, bytes));
            arena.Prefaulted = IsReady ? this : arena.Prefaulted;
        }

        return IsReady;
    }

    /// <summary>Takes a block that has about this size, and cuts it to that size; null if there is none.</summary>
    public byte* TryTake(nuint size)
    {
        for (int i = 0; i < _blocks.Count; i++)
        {
            (nint start, int bytes) = _blocks[i];
            if (size <= (nuint)bytes && (nuint)bytes - size <= 2 * size / SlackDivisor)
            {
                _blocks.RemoveAt(i);
                return arena.ResizeLarge((byte*)start, (nuint)bytes, size);
            }
        }

        return null;
    }

    /// <summary>Frees what was not taken.</summary>
    public void Clear()
    {
        foreach ((nint start, int bytes) in _blocks)
        {
            arena.ReturnLarge((byte*)start, (nuint)bytes);
        }

        _blocks.Clear();
        _expected.Clear();
        (_untouchedBytes, _isTakenOver) = (0, false);
        arena.Prefaulted = arena.Prefaulted == this ? null : arena.Prefaulted;
    }

    private Scope Fill(long bytes, WorkMeter meter)
    {
        try
        {
            Expect(bytes);
            do
            {
                meter.AddCopy(SliceBytes);
            }
            while (!Step());
            return new Scope(this);
        }
        catch
        {
            Clear();
            throw;
        }
    }

    /// <summary>Frees the memory from <see cref="Prepare"/>, unless it was taken.</summary>
    public readonly struct Scope(PrefaultedMemory? memory) : IDisposable
    {
        public void Dispose() => memory?.Clear();
    }
}
