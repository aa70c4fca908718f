using System.Numerics;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Finds the operations of a trial that are the last to use their key. Nothing can see their changes before the trial is undone, so
/// those needn't be stored (docs/adr/0033).
/// </summary>
/// <remarks>
/// It counts the remaining uses by a hash of the key. A count may be too high, which only stores a change needlessly, but never too low.
/// </remarks>
internal sealed class LastUses
{
    private const int MinCounts = 64;
    private const int MaxCounts = 16 << 10;

    // A count that has reached this is never lowered.
    private const byte Many = byte.MaxValue;

    private byte[] _counts = [];

    // Zero outside a trial.
    private int _length;

    /// <summary>Whether the running operation is in a trial, and has a single key that no later operation uses.</summary>
    public bool IsLast { get; private set; }

    /// <summary>Whether the running operation is among the effects of scripts, which report no results.</summary>
    public bool IgnoresResult { get; set; }

    /// <summary>Starts a trial of the operations of a stored batch.</summary>
    public void Begin(ReadOnlySpan<byte> operations)
    {
        _length = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(operations.Length / 2, MinCounts, MaxCounts));
        _counts = _counts.Length < _length ? new byte[_length] : _counts;
        Array.Clear(_counts, 0, _length);
        var counter = new Counter(this);
        StoredNames.VisitAll(operations, ref counter);
    }

    /// <summary>Called before each operation, also outside a trial.</summary>
    public void Note(in Command operation)
    {
        if (_length > 0)
        {
            ref byte count = ref CountOf(operation.Key);
            IsLast = count != Many && --count == 0 && HasOneKey(operation);
        }
    }

    public void End() => (_length, IsLast) = (0, false);

    private static bool HasOneKey(in Command operation) => operation.Kind switch
    {
        CommandKind.Call => CallBody.KeyCountOf(operation.Value) == 1,
        CommandKind.Copy or CommandKind.Rename => false,
        _ => true,
    };

    private ref byte CountOf(ReadOnlySpan<byte> key) => ref _counts[Crc32C.Compute(key) & (uint)(_length - 1)];

    private readonly struct Counter(LastUses uses) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            ref byte count = ref uses.CountOf(name);
            count = (byte)Math.Min(count + 1, Many);
        }

        // A listing may see any key.
        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            uses._counts.AsSpan(0, uses._length).Fill(Many);
    }
}
