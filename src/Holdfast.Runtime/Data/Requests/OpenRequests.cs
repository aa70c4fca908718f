using Holdfast.Api;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>What a session was asked and has not answered yet, so that it can be counted once it is.</summary>
internal sealed class OpenRequests
{
    /// <summary>A session that once had more open at a time doesn't keep the room for them.</summary>
    private const int MostKept = 16 * 1024;

    private Dictionary<Number, OpenRequest> _open = [];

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
            _open[new Number(id)] = new OpenRequest(operation, nowMicros);
        }
    }

    /// <summary>Whether a request has come and is not answered.</summary>
    public bool Contains(ulong id) => _firstId == id || _open.ContainsKey(new Number(id));

    /// <summary>A request is carried out over several partitions from now on.</summary>
    public void BeginSteps(ulong id, long nowMicros)
    {
        if (_firstId == id)
        {
            _first = _first with { StepsMicros = nowMicros };
        }
        else if (_open.TryGetValue(new Number(id), out OpenRequest request))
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

        bool isKnown = _open.Remove(new Number(id), out request);
        if (_open is { Count: 0, Capacity: > MostKept })
        {
            _open = [];
        }

        return isKnown;
    }

    /// <summary>Clients choose the ids: who wants to slow a node down must not know which of them fall together.</summary>
    private readonly record struct Number(ulong Id)
    {
        public override int GetHashCode() => HashCode.Combine(Id);
    }
}

/// <summary>A request that is not answered yet.</summary>
/// <param name="Operation">What it asks.</param>
/// <param name="AskedMicros">When it came, in the engine's time.</param>
/// <param name="StepsMicros">When it was first carried out as a transaction over partitions; zero: it isn't one.</param>
internal readonly record struct OpenRequest(Operation Operation, long AskedMicros, long StepsMicros = 0);
