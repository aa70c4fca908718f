using System.Numerics;

namespace Holdfast.Keyspace;

/// <summary>Changes a copy of a <see cref="HyperLogLogFormat"/>, so that the same bytes come out as in Redis.</summary>
internal ref struct HyperLogLogEdit
{
    // How many runs from the changed one on are looked at for equal neighbours.
    private const int JoinedRuns = 5;

    private readonly Span<byte> _buffer;
    private readonly Span<byte> _registers;
    private int _length;

    /// <summary>Begins to change a value.</summary>
    /// <param name="buffer">The value, with room behind it (<see cref="BufferBytes"/>).</param>
    /// <param name="length">The length of the value.</param>
    /// <param name="registers">Of a sparse one, what it has, a byte each.</param>
    public HyperLogLogEdit(Span<byte> buffer, int length, Span<byte> registers)
    {
        _buffer = buffer;
        _length = length;
        _registers = registers;
    }

    /// <summary>The value.</summary>
    public readonly Span<byte> Value => _buffer[.._length];

    /// <summary>The buffer that a value needs to be changed.</summary>
    public static int BufferBytes(ReadOnlySpan<byte> value) => Math.Max(HyperLogLogFormat.DenseBytes, value.Length + sizeof(uint));

    /// <summary>Counts an element; false when that changes nothing.</summary>
    public bool Add(ReadOnlySpan<byte> element)
    {
        ulong hash = MurmurHash.Of(element);
        ulong run = (hash >> HyperLogLogFormat.IndexBits) | (1UL << (64 - HyperLogLogFormat.IndexBits));
        return Raise((int)(hash % HyperLogLogFormat.Registers), BitOperations.TrailingZeroCount(run) + 1);
    }

    /// <summary>Raises a register; false when it is as high already.</summary>
    public bool Raise(int index, int count)
    {
        if (!HyperLogLogFormat.IsSparse(_buffer))
        {
            return HyperLogLogFormat.RaiseDense(_buffer, index, count);
        }

        if (_registers[index] >= count)
        {
            return false;
        }

        if (count > RegisterRun.MaxValue || !TrySplit(index, count))
        {
            WriteDense(_registers);
            return HyperLogLogFormat.RaiseDense(_buffer, index, count);
        }

        _registers[index] = (byte)count;
        return true;
    }

    /// <summary>Replaces all registers, and makes the value dense.</summary>
    public void WriteDense(scoped ReadOnlySpan<byte> registers)
    {
        HyperLogLogFormat.WriteDense(registers, _buffer);
        _length = HyperLogLogFormat.DenseBytes;
    }

    // Puts a register of its own into the run that has it; false when the value would become too long.
    private bool TrySplit(int index, int count)
    {
        int at = HyperLogLogFormat.HeaderBytes;
        int before = at;
        int first = 0;
        RegisterRun run = RunAt(at);
        while (index >= first + run.Length)
        {
            before = at;
            at += run.Bytes;
            first += run.Length;
            run = RunAt(at);
        }

        Span<byte> parts = stackalloc byte[5];
        int bytes = new RegisterRun(run.Value, index - first).Write(parts);
        bytes += new RegisterRun(count, 1).Write(parts[bytes..]);
        bytes += new RegisterRun(run.Value, first + run.Length - 1 - index).Write(parts[bytes..]);
        int longer = bytes - run.Bytes;
        if (longer > 0 && _length + longer > HyperLogLogFormat.MaxSparseBytes)
        {
            return false;
        }

        _buffer[(at + run.Bytes).._length].CopyTo(_buffer[(at + bytes)..]);
        parts[..bytes].CopyTo(_buffer[at..]);
        _length += longer;
        JoinRuns(before);
        return true;
    }

    private void JoinRuns(int at)
    {
        for (int i = 0; i < JoinedRuns && at < _length; i++)
        {
            RegisterRun run = RunAt(at);
            RegisterRun next = run.Value > 0 && at + 1 < _length ? RunAt(at + 1) : default;
            if (next.Value > 0 && next.Value == run.Value && next.Length + run.Length <= RegisterRun.MaxLength)
            {
                new RegisterRun(run.Value, next.Length + run.Length).Write(_buffer[at..]);
                _buffer[(at + 2).._length].CopyTo(_buffer[(at + 1)..]);
                _length--;
            }
            else
            {
                at += run.Bytes;
            }
        }
    }

    private readonly RegisterRun RunAt(int at)
    {
        _ = RegisterRun.TryRead(_buffer[at..], out RegisterRun run);
        return run;
    }
}
