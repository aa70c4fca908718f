using Holdfast.Api;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>What a session was asked and has not answered yet, so that it can be counted once it is.</summary>
/// <param name="spare">Lends it a table while several requests are open, so that an idle session keeps none.</param>
internal sealed class OpenRequests(Stack<Dictionary<OpenRequests.Number, OpenRequest>> spare)
{
    private const int MaxSpareCapacity = 2 * 1024;
    private const int MaxSpareTables = 64;

    private Dictionary<Number, OpenRequest>? _open;

    // Most clients have one request open at a time, which then needs no dictionary.
    private ulong? _firstId;
    private OpenRequest _first;

    /// <summary>A request came.</summary>
    public void Add(ulong id, Operation operation, long nowMicros)
    {
        if (_firstId is null)
        {
            (_firstId, _first) = (id, new OpenRequest(operation, nowMicros));
        }
        else
        {
            _open ??= spare.TryPop(out Dictionary<Number, OpenRequest>? table) ? table : [];
            _open[new Number(id)] = new OpenRequest(operation, nowMicros);
        }
    }

    /// <summary>Whether a request has come and is not answered.</summary>
    public bool Contains(ulong id) => _firstId == id || _open?.ContainsKey(new Number(id)) == true;

    /// <summary>Counts those with certain operations.</summary>
    public int Count(Predicate<Operation> match) =>
        (_firstId is not null && match(_first.Operation) ? 1 : 0) + (_open?.Values.Count(open => match(open.Operation)) ?? 0);

    /// <summary>A request is carried out over several partitions from now on.</summary>
    public void BeginSteps(ulong id, long nowMicros)
    {
        if (_firstId == id)
        {
            _first = _first with { StepsMicros = nowMicros };
        }
        else if (_open is not null && _open.TryGetValue(new Number(id), out OpenRequest request))
        {
            _open[new Number(id)] = request with { StepsMicros = nowMicros };
        }
    }

    /// <summary>A request is answered; false when it is not known.</summary>
    public bool TryTake(ulong id, out OpenRequest request)
    {
        if (_firstId == id)
        {
            (_firstId, request) = (null, _first);
            return true;
        }

        request = default;
        bool isKnown = _open is not null && _open.Remove(new Number(id), out request);
        if (_open is { Count: 0 })
        {
            if (_open.Capacity <= MaxSpareCapacity && spare.Count < MaxSpareTables)
            {
                spare.Push(_open);
            }

            _open = null;
        }

        return isKnown;
    }

    /// <summary>Clients choose the ids: who wants to slow a node down must not know which of them fall together.</summary>
    internal readonly record struct Number(ulong Id)
    {
        public override int GetHashCode() => HashCode.Combine(Id);
    }
}

/// <summary>A request that is not answered yet.</summary>
/// <param name="Operation">What it asks.</param>
/// <param name="AskedMicros">When it came, in the engine's time.</param>
/// <param name="StepsMicros">When it was first carried out as a transaction over partitions; zero: it isn't one.</param>
internal readonly record struct OpenRequest(Operation Operation, long AskedMicros, long StepsMicros = 0);
