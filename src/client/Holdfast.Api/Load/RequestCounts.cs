namespace Holdfast.Api;

/// <summary>
/// What a node, or a proxy, has answered since it started. One thread writes and allocates nothing. Any may read: each number is whole, though not all are of
/// the same moment.
/// </summary>
public sealed class RequestCounts
{
    private const int Outcomes = (int)RequestOutcome.Unknown + 1;

    /// <summary>By the number of an operation, of which a client may send any.</summary>
    private static readonly RequestKind[] Kinds = [.. Enumerable.Range(0, byte.MaxValue + 1).Select(operation => KindOf((Operation)operation))];

    /// <summary>Requests for these are always <see cref="RequestStrategy.Direct"/>, so they need no counter of their own.</summary>
    private static readonly Operation[] OnOneKey =
        [.. Enum.GetValues<Operation>().Where(static one => one.HasKey() && IsTimed(one) && one != Operation.Batch)];

    private readonly long[] _strategies = new long[(int)RequestStrategy.Computed + 1];
    private readonly long[] _outcomes = new long[Kinds.Length * Outcomes];
    private readonly LatencyCounts _reads = new();
    private readonly LatencyCounts _writes = new();
    private RequestCounts[] _parts = [];
    private long _spanning;
    private long _directed;

    /// <summary>How long reads of keys took, from when they came until they were answered.</summary>
    public LatencyCounts Reads => _parts.Length == 0 ? _reads : LatencyCounts.Sum([_reads, .. _parts.Select(static part => part._reads)]);

    /// <summary>How long writes of keys took.</summary>
    public LatencyCounts Writes => _parts.Length == 0 ? _writes : LatencyCounts.Sum([_writes, .. _parts.Select(static part => part._writes)]);

    /// <summary>How many transactions and scripts with keys in several partitions started here.</summary>
    public long Spanning => _spanning + _parts.Sum(static part => part._spanning);

    /// <summary>How many reads and writes came from proxies, or from clients that are <see cref="IReplySink.IsDirected"/>.</summary>
    public long Directed => _directed + _parts.Sum(static part => part._directed);

    /// <summary>The last that took long.</summary>
    public SlowRequests Slow { get; private init; } = new();

    /// <summary>What was said in channels.</summary>
    public MessageCounts Messages { get; } = new();

    /// <summary>Internal errors and forced disconnects, of all engines.</summary>
    public Incidents Incidents { get; private init; } = new();

    /// <summary>How many requests for an operation ended so.</summary>
    public long this[Operation operation, RequestOutcome outcome] =>
        _outcomes[((int)operation * Outcomes) + (int)outcome] + _parts.Sum(part => part[operation, outcome]);

    /// <summary>How many requests on keys have used a strategy.</summary>
    public long this[RequestStrategy strategy] => _strategies[(int)strategy] + _parts.Sum(part => part[strategy])
        + (strategy == RequestStrategy.Direct ? OnOneKey.Sum(one => _outcomes.Skip((int)one * Outcomes).Take(Outcomes).Sum()) : 0);

    /// <summary>Counts for another thread to write, which these include from now on. Before anybody reads.</summary>
    public RequestCounts AddPart()
    {
        var part = new RequestCounts { Slow = Slow, Incidents = Incidents };
        _parts = [.. _parts, part];
        return part;
    }

    /// <summary>Counts a request that is answered.</summary>
    public void Add(Operation operation, FaultCode fault, Outcome outcome, long micros)
    {
        _outcomes[((int)operation * Outcomes) + (int)OutcomeOf(fault, outcome)]++;
        switch (Kinds[(int)operation])
        {
            case RequestKind.Read:
                _reads.Add(micros);
                break;
            case RequestKind.Write:
                _writes.Add(micros);
                break;
            default:
                break;
        }
    }

    /// <summary>Counts a batch or a call of scripts that starts.</summary>
    public void Add(RequestStrategy strategy) => _strategies[(int)strategy]++;

    /// <summary>Adds to <see cref="Spanning"/>.</summary>
    public void AddSpanning(int requests = 1) => _spanning += requests;

    /// <summary>Adds a request to <see cref="Directed"/> if it is a read or a write.</summary>
    public void AddDirected(Operation operation) => _directed += IsTimed(operation) ? 1 : 0;

    /// <summary>Whether it is a read or write of keys, whose time tells how the cluster does.</summary>
    public static bool IsTimed(Operation operation) => Kinds[(int)operation] != RequestKind.Other;

    private static RequestOutcome OutcomeOf(FaultCode fault, Outcome outcome) => fault == FaultCode.None ? RequestOutcome.Done
        : fault.Row().HttpStatus < 500 ? RequestOutcome.Rejected
        : outcome == Outcome.Unknown ? RequestOutcome.Unknown
        : RequestOutcome.Refused;

    private static RequestKind KindOf(Operation operation) => operation.Row() switch
    {
        { IsRequest: false } or { IsAdmin: true, HasKey: false } or { IsOfChannels: true } => RequestKind.Other,

        // Polls wait by intent, and the others are what nodes and connections ask for themselves.
        _ when operation is Operation.Changes or Operation.Await or Operation.AwaitAbsence or Operation.ReadIndex or Operation.LogIn
            or Operation.Layout or Operation.Cut or Operation.EndCut => RequestKind.Other,
        { IsWrite: true } => RequestKind.Write,
        _ => RequestKind.Read,
    };

    private enum RequestKind : byte
    {
        Other,
        Read,
        Write,
    }
}

/// <summary>How a request ended, as it is counted.</summary>
public enum RequestOutcome
{
    /// <summary>It was carried out.</summary>
    Done,

    /// <summary>The request was at fault, or its condition did not hold.</summary>
    Rejected,

    /// <summary>The cluster could not carry it out, and did not.</summary>
    Refused,

    /// <summary>It may have been carried out.</summary>
    Unknown,
}
