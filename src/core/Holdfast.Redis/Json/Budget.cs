namespace Holdfast.Json;

/// <summary>The limits of one command, what it has used of them, and the meter that lets its host suspend it.</summary>
/// <param name="maxDocumentBytes">The longest text of a document.</param>
/// <param name="maxMemoryBytes">The most temporary memory for one purpose.</param>
/// <param name="meter">Receives steps of about 20 ns. It may block or throw.</param>
/// <param name="onAllocation">Receives the sizes of allocations that can add up to much. It decides no result.</param>
public sealed class Budget(int maxDocumentBytes, long maxMemoryBytes, Action<long>? meter, Action<long>? onAllocation = null)
{
    private const int CopiedBytesPerStep = 32;

    // A short path such as $..*..*..* can visit each value countless times. These limits decide the results of writes: never change them.
    private const long BaseVisits = 10_000_000;
    private const long MaxVisits = 250_000_000;
    private const int VisitsPerByte = 32;
    private const int TextBytesPerVisit = 16;

    private const int PatternStepsPerVisit = 8;

    private long _allowedVisits = BaseVisits;
    private long _patternSteps;

    /// <summary>The work of the command's paths, on which replicas agree.</summary>
    public long Visits { get; private set; }

    /// <summary>The memory that stays in use until the command ends.</summary>
    public long KeptBytes { get; private set; }

    /// <summary>Whether a write to one element of a long array of numbers splits the array, instead of rewriting its whole text.</summary>
    public bool SplitsNumberArrays { get; init; }

    /// <summary>For tools, which leave the limits to the cluster.</summary>
    internal static Budget Unlimited => new(1 << 30, long.MaxValue, meter: null);

    internal int MaxDocumentBytes => maxDocumentBytes;

    internal void Meter(long steps) => meter?.Invoke(steps);

    internal void CountCopy(int bytes) => Meter(1 + (bytes / CopiedBytesPerStep));

    /// <summary>Allows the visits that a document or an argument of this size justifies.</summary>
    internal void AllowVisits(long textBytes) => _allowedVisits = Math.Min(MaxVisits, _allowedVisits + (VisitsPerByte * textBytes));

    /// <summary>Counts a visit that may read so many bytes, and fails a command that makes too many.</summary>
    internal void Visit(long textBytes)
    {
        long visits = 1 + (textBytes / TextBytesPerVisit);
        Meter(1 + visits);
        Visits += visits;
        if (Visits > _allowedVisits)
        {
            throw DocumentException.OverLimit("the path visits the same values too often");
        }
    }

    /// <summary>Counts steps of compiling and matching patterns, of about 10 ns each, and fails a command that takes too many.</summary>
    internal void CountPatternSteps(long steps)
    {
        Meter((1 + steps) / 2);
        if ((_patternSteps += steps) > PatternStepsPerVisit * _allowedVisits)
        {
            // It is no limit error. That would abort a transaction, which a log of 0.4.0 may hold as applied.
            throw new DocumentException("the pattern in the JSON path is too complex for these strings");
        }
    }

    internal void RequireMemory(long bytes)
    {
        if (bytes > maxMemoryBytes)
        {
            throw DocumentException.OutOfMemory();
        }
    }

    /// <summary>Counts memory that stays in use until the command ends.</summary>
    internal void Keep(long bytes)
    {
        RequireMemory(KeptBytes += bytes);
        CountAllocation(bytes);
    }

    internal void CountAllocation(long bytes) => onAllocation?.Invoke(bytes);

    internal void RequireDocument(long textBytes)
    {
        if (textBytes > maxDocumentBytes)
        {
            throw DocumentException.TooLarge("document", maxDocumentBytes);
        }
    }

    internal TextBuffer NewText(int expectedBytes) => maxDocumentBytes <= maxMemoryBytes
        ? new(this, maxDocumentBytes, static max => DocumentException.TooLarge("document", max), expectedBytes)
        : new(this, (int)maxMemoryBytes, static _ => DocumentException.OutOfMemory(), expectedBytes);
}
