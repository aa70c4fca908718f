using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Calls that have run ahead, until their operations take them. Each call of a batch looks here, so they are hashed.</summary>
internal sealed class FinishedCalls : IDisposable
{
    private const int MaxHashedBytes = 256;

    // Calls are taken in the order in which they ran. Searching further would make a batch of equal calls quadratic.
    private const int MaxCandidates = 8;

    private readonly Dictionary<int, LinkedList<LongCall>> _byBody = [];

    public long ResultBytes => All.Sum(static call => (long)call.Result.Length);

    private IEnumerable<LongCall> All => _byBody.Values.SelectMany(static calls => calls);

    public void Add(LongCall call)
    {
        int hash = HashOf(call.Body.Span);
        if (!_byBody.TryGetValue(hash, out LinkedList<LongCall>? calls))
        {
            _byBody.Add(hash, calls = []);
        }

        calls.AddLast(call);
    }

    /// <summary>Whether a call with this body is probably here.</summary>
    public bool MayHave(ReadOnlySpan<byte> body) => _byBody.ContainsKey(HashOf(body));

    /// <summary>Takes a call of which <see cref="LongCall.StandsFor"/> holds; null if none of the next few is one.</summary>
    public LongCall? Take(ReadOnlySpan<byte> body, ulong actingMs, int resultLimit, PredictedKeys? keys)
    {
        LinkedListNode<LongCall>? next = _byBody.GetValueOrDefault(HashOf(body))?.First;
        for (int i = 0; i < MaxCandidates && next is not null; i++, next = next.Next)
        {
            if (next.Value.StandsFor(body, actingMs, resultLimit, keys))
            {
                next.List!.Remove(next);
                next.Value.RestartLifetime(actingMs);
                return next.Value;
            }
        }

        return null;
    }

    /// <summary>Discards the calls that were not taken.</summary>
    public void Dispose()
    {
        foreach (LongCall call in All)
        {
            call.Dispose();
        }

        _byBody.Clear();
    }

    private static int HashOf(ReadOnlySpan<byte> body) =>
        BytesComparer.Instance.GetHashCode(body[..Math.Min(body.Length, MaxHashedBytes)]) ^ body.Length;
}
