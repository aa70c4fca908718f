using Holdfast.Api;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// Sends the prepares or finishes of a large transaction to a few partitions at a time (docs/adr/0052). A node has replicas of many
/// partitions. If it got all their steps at once, it would need memory for copies of the whole transaction.
/// </summary>
internal sealed class StepPacer
{
    /// <summary>The pause between two waves, in which the nodes serve the requests that have queued up.</summary>
    private const long PauseMicros = 20_000;

    /// <summary>The next wave starts after this time at the latest, so that an unavailable partition doesn't delay the others.</summary>
    private const long MaxWaveMicros = 1_000_000;

    /// <summary>The longest pacing of one step. The keys are locked meanwhile, and requests for them must not time out.</summary>
    private const long MaxPacingMicros = 3_000_000;

    /// <summary>The same if <see cref="IsHuge"/>. Both steps together stay well within the time by which a deadline can move.</summary>
    private const long MaxHugePacingMicros = 60_000_000;

    /// <summary>Storing so many bytes of values counts as one more key.</summary>
    private const int BytesPerKey = 1024;

    private readonly Dictionary<SpreadBatch.Part, int> _keyCounts;
    private readonly int _waveKeys;
    private readonly Queue<SpreadBatch.Part> _unsent = new();
    private readonly List<SpreadBatch.Part> _sent = [];
    private int _waveStart;
    private long _nextWaveMicros;
    private long _sendAllMicros;

    private StepPacer(Dictionary<SpreadBatch.Part, int> keyCounts, int waveKeys) => (_keyCounts, _waveKeys) = (keyCounts, waveKeys);

    /// <summary>
    /// Whether the batch is so large that the rest of its steps must not be sent together. Its waves count as progress instead, which
    /// keeps it and the requests for its keys from timing out (docs/adr/0052).
    /// </summary>
    public bool IsHuge { get; private init; }

    /// <summary>Whether some partitions have not been sent the current step yet.</summary>
    public bool HasUnsent => _unsent.Count > 0;

    /// <summary>The parts whose partitions have been sent the current step.</summary>
    public IReadOnlyList<SpreadBatch.Part> Sent => _sent;

    /// <summary>Returns a pacer for a batch, or null if the batch has at most <paramref name="waveKeys"/> keys.</summary>
    public static StepPacer? For(SpreadBatch batch, int waveKeys)
    {
        // Each key takes several bytes, so most batches need no count.
        long bytes = batch.OperationBytes;
        if (bytes <= waveKeys)
        {
            return null;
        }

        Dictionary<SpreadBatch.Part, int> keyCounts = batch.Parts.ToDictionary(static part => part, CountKeys);
        return keyCounts.Values.Sum() > waveKeys ? new StepPacer(keyCounts, waveKeys) { IsHuge = bytes > Limits.MaxSmallBatchBytes } : null;
    }

    /// <summary>Begins a step. At <paramref name="untilMicros"/>, pacing ends and the remaining partitions get the step together.</summary>
    public void Begin(IEnumerable<SpreadBatch.Part> parts, long nowMicros, long untilMicros)
    {
        _unsent.Clear();
        _sent.Clear();
        foreach (SpreadBatch.Part part in parts)
        {
            _unsent.Enqueue(part);
        }

        long maxMicros = IsHuge ? MaxHugePacingMicros : MaxPacingMicros;
        (_waveStart, _nextWaveMicros, _sendAllMicros) = (0, nowMicros, Math.Min(untilMicros, nowMicros + maxMicros));
    }

    /// <summary>Returns the parts that get the step now, which may be none.</summary>
    public IReadOnlyList<SpreadBatch.Part> TakeDue(long nowMicros)
    {
        if (_sent.Skip(_waveStart).All(static part => part.IsDone))
        {
            _nextWaveMicros = Math.Min(_nextWaveMicros, nowMicros + PauseMicros);
        }

        bool sendsAll = nowMicros >= _sendAllMicros;
        if (!HasUnsent || (nowMicros < _nextWaveMicros && !sendsAll))
        {
            return [];
        }

        (_waveStart, _nextWaveMicros) = (_sent.Count, nowMicros + MaxWaveMicros);
        int keys = 0;
        do
        {
            _sent.Add(_unsent.Dequeue());
            keys += _keyCounts[_sent[^1]];
        }
        while (_unsent.TryPeek(out SpreadBatch.Part? next) && (sendsAll || keys + _keyCounts[next] <= _waveKeys));

        return _sent[_waveStart..];
    }

    private static int CountKeys(SpreadBatch.Part part)
    {
        KeyCounter counter = default;
        foreach (ReadOnlyMemory<byte> chunk in part.Operations.Chunks)
        {
            RequestNames.VisitAll(chunk.Span, ref counter);
        }

        return counter.Count + (int)(part.Operations.Length / BytesPerKey);
    }

    private struct KeyCounter : INameVisitor
    {
        public int Count { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => Count++;

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => Count++;
    }
}
