using Holdfast.Primitives;

namespace Holdfast.Search.Aggregation;

/// <summary>The state of one run of a pipeline, which limits its work and memory.</summary>
/// <param name="maxWork">The most operations. One handles a cell or a few bytes.</param>
/// <param name="reserve">Reserves further bytes, or throws.</param>
/// <param name="seed">Chooses the samples.</param>
/// <param name="checkProgress">Called regularly. It may pause the run, or end it with an exception.</param>
public sealed class AggregateRun(long maxWork, Action<long> reserve, ulong seed, Action checkProgress)
{
    private const int WorkPerCheck = 16_384;
    private const int BytesPerOperation = 16;
    private const int MinStepBytes = 16 << 10;
    private const int MaxYoungBytes = 1 << 20;

    // A long text is one object at most, and costs a garbage collection little.
    private const int MaxYoungBytesPerItem = 1024;

    private long _work;
    private long _checkedWork;
    private long _keptBytes;
    private long _youngBytes;
    private long _rowBytes;
    private long _reservedBytes = MinStepBytes;

    public bool IsOutOfWork => _work > maxWork;

    /// <summary>The number of rows after the last FILTER or GROUPBY that has finished, or else of matches.</summary>
    internal long Total { get; set; }

    internal SeededRandom Random => field ??= new(seed);

    /// <summary>For work that was counted in advance.</summary>
    internal void CheckProgress() => checkProgress();

    /// <summary>Counts an operation on so many bytes.</summary>
    internal void Work(long bytes)
    {
        _work += 1 + (bytes / BytesPerOperation);
        if (_work - _checkedWork > WorkPerCheck)
        {
            _checkedWork = _work;
            checkProgress();
        }

        if (IsOutOfWork)
        {
            throw SearchException.OverLimit("the aggregation", maxWork, "operations; match fewer keys or simplify it");
        }
    }

    /// <summary>Counts memory that outlives the current row. A negative number frees it.</summary>
    internal void Keep(long bytes)
    {
        _keptBytes += bytes;
        if (_keptBytes + _rowBytes - _reservedBytes is > 0 and long lacking)
        {
            long step = lacking + MinStepBytes + (_reservedBytes / 16);
            reserve(step);
            _reservedBytes += step;
        }

        // A collection stops all threads while it moves the young objects that are alive. Left alone, it would find tens of MB of them.
        _youngBytes += Math.Clamp(bytes, 0, MaxYoungBytesPerItem);
        if (_youngBytes > MaxYoungBytes)
        {
            _youngBytes = 0;
            GC.Collect(1);
        }
    }

    /// <summary>Counts memory that is needed until the next row.</summary>
    internal void Allocate(long bytes)
    {
        Work(bytes);
        _rowBytes += bytes;
        Keep(0);
    }

    internal void BeginRow(int cells)
    {
        _rowBytes = 0;
        Work(cells * BytesPerOperation);
    }
}
