using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Counts the entries in the result of a read or claim, and decides where that result ends. Replicas must agree on it.</summary>
internal struct EntryBudget
{
    /// <summary>The maximum size of an entry in a result, without its fields.</summary>
    public const int BytesPerEntry = 64;

    // The limit of every result without ReplayRules.HasWholeStreamReads. Part of what the log means: never changes.
    private const int LegacyMaxBytes = 16 << 20;
    private const int LegacyMaxEntries = 10_000;

    // How many times its stored size an entry takes in a result, at most.
    private const int MaxResultGrowth = 8;

    private readonly long _maxBytes;
    private readonly long _refusedAbove;
    private long _usedBytes;

    /// <summary>A budget for a call. Without a byte limit, the result has all entries or is refused.</summary>
    public EntryBudget(scoped in CallContext call, long? byteLimit)
    {
        if (call.Rules.HasWholeStreamReads)
        {
            (_maxBytes, _refusedAbove) = (byteLimit ?? long.MaxValue, call.MaxReplyBytes);

            // The result limit may only decide about a refusal. A result that reaches this count by that limit is refused.
            MaxEntries = (Math.Min(_maxBytes, _refusedAbove) / BytesPerEntry) + 1;
        }
        else
        {
            _maxBytes = Math.Min(byteLimit ?? LegacyMaxBytes, LegacyMaxBytes);
            _refusedAbove = call.ResultLimit > 0 ? call.ResultLimit : long.MaxValue;
            MaxEntries = MaxExamined(call);
        }
    }

    /// <summary>A call needn't select more entries than this.</summary>
    public long MaxEntries { get; }

    /// <summary>Whether the entries so far exceed the result limit. A function can't be refused once it has changed something.</summary>
    public readonly bool IsOverResultLimit => _usedBytes > _refusedAbove;

    /// <summary>The most pending entries that one XAUTOCLAIM examines.</summary>
    public static int MaxExamined(scoped in CallContext call) =>
        call.Rules.HasHigherLimits ? LegacyMaxBytes / BytesPerEntry : LegacyMaxEntries;

    /// <summary>Whether streams of this size may exceed the result limit, so that a dry run must check that first.</summary>
    public readonly bool NeedsDryRun(long storedBytes) => storedBytes > _refusedAbove / MaxResultGrowth;

    /// <summary>Counts an entry if it is within the byte limit. The first one always is.</summary>
    public bool TryAdd(scoped in StreamItem entry)
    {
        long bytes = BytesPerEntry + entry.Fields.Length + ((long)sizeof(uint) * StreamFields.Count(entry.Fields));
        bool fits = bytes <= _maxBytes - _usedBytes || _usedBytes == 0;
        _usedBytes += fits ? bytes : 0;
        return fits;
    }

    /// <summary>Counts IDs that the result has without their entries.</summary>
    public void AddIds(long count) => _usedBytes += count * BytesPerEntry;
}
