using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// Keeps up <see cref="Record.Use"/>, which says when a key was last used on this node, or how often. It is no part of the state: replicas differ in it.
/// <code>
/// when       0, the second (22 bits: it wraps after 48 days)
/// how often  1, the minute (14 bits: 11 days), the logarithmic counter that Redis has (8 bits)
/// </code>
/// Each form can be read as the other, so a policy may change while there are keys.
/// </summary>
public sealed class UseClock
{
    /// <summary>A new key starts above zero, so that it has time to be used before it is the first to go.</summary>
    public const int FirstCount = 5;

    private const uint FrequencyMark = 1U << 22;
    private const uint SecondsMask = FrequencyMark - 1;
    private const int CounterBits = 8;
    private const uint MinutesMask = SecondsMask >> CounterBits;
    private const int SecondsAMinute = 60;

    /// <summary>Redis's default <c>lfu-log-factor</c>: the counter is full after about a million uses.</summary>
    private const int LogFactor = 10;

    private readonly SeededRandom _random = new(1);
    private uint _second;
    private uint _minute;

    /// <summary>Whether uses are counted; else the last one is noted.</summary>
    public bool CountsUses { get; set; }

    /// <summary>Whether only a change of a key counts as a use. A read doesn't, nor does a write that changes nothing.</summary>
    public bool NotesOnlyChanges { get; set; }

    /// <summary>Whether the current read doesn't count as a use.</summary>
    internal bool IsPaused { get; set; }

    /// <summary>Seconds since the node started.</summary>
    public long Seconds
    {
        get;
        set => (field, _second, _minute) = (value, (uint)value & SecondsMask, (uint)(value / SecondsAMinute) & MinutesMask);
    }

    /// <summary>What a new key has.</summary>
    internal uint OfNew => CountsUses ? OfFrequency(FirstCount) : _second;

    /// <summary>A key is used.</summary>
    internal void Note(Record record)
    {
        uint use = CountsUses ? Counted(record.Use) : _second;
        if (use != record.Use && !NotesOnlyChanges && !IsPaused)
        {
            record.Use = use;
        }
    }

    /// <summary>A key has a new value or deadline.</summary>
    internal void NoteChange(Record record)
    {
        if (NotesOnlyChanges)
        {
            record.Use = _second;
        }
    }

    /// <summary>For how many seconds a key was not used.</summary>
    internal long IdleSeconds(uint use) =>
        use < FrequencyMark ? (_second - use) & SecondsMask : ((_minute - (use >> CounterBits)) & MinutesMask) * SecondsAMinute;

    /// <summary>The counter, 0 to 255, less one for each minute without a use.</summary>
    internal int Frequency(uint use) => (int)Math.Max(0, (use < FrequencyMark ? FirstCount : (byte)use) - (IdleSeconds(use) / SecondsAMinute));

    /// <summary>Whether that is what is kept of uses.</summary>
    internal bool Keeps(UseMeasure kind) => kind == (CountsUses ? UseMeasure.Frequency : UseMeasure.IdleTime);

    /// <summary>What a key has with that frequency, or that idle time: whichever is kept.</summary>
    internal uint Of(uint value) => CountsUses ? OfFrequency((int)Math.Min(value, byte.MaxValue)) : (_second - Math.Min(value, SecondsMask / 2)) & SecondsMask;

    private uint OfFrequency(int count) => FrequencyMark | (_minute << CounterBits) | (uint)count;

    private uint Counted(uint use)
    {
        int count = Frequency(use);
        bool rises = count < byte.MaxValue && (count <= FirstCount || _random.NextDouble() * (((count - FirstCount) * LogFactor) + 1) < 1);
        return OfFrequency(rises ? count + 1 : count);
    }
}
