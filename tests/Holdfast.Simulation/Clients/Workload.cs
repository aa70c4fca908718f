using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>What a client asks next.</summary>
internal interface IWorkload
{
    /// <summary>The next operation; null when there is no more.</summary>
    ClientOperation? Next(long moment, long now);

    /// <summary>Learns from an answer.</summary>
    void Saw(ClientOperation finished);
}

/// <summary>
/// Reads and all kinds of writes, most of them on a few keys that all clients share. Values are unique, so that a read tells which
/// writes it saw. Some keys last: they have no deadlines. Many writes are such as are sent again until their outcome is known.
/// </summary>
/// <param name="client">The client.</param>
/// <param name="setsDeadlines">Whether the nodes keep deadlines.</param>
/// <param name="repetitions">By what they know writes again; none where they know no batches either.</param>
/// <param name="hasCollections">Whether to work with collections for the most part.</param>
/// <param name="random">What is drawn from.</param>
internal sealed class MixedWorkload(int client, bool setsDeadlines, IReadOnlyList<Repetition> repetitions, bool hasCollections, SeededRandom random) : IWorkload
{
    private readonly RegisterWorkload _registers = new(client, random);
    private readonly SharedWorkload _shared = new(client, random);
    private readonly CollectionWorkload _collections = new(client, random);
    private readonly QueueWorkload _queues = new(client, random);

    /// <summary>The share of operations that are batches on keys of several partitions, besides the usual ones.</summary>
    public double SpreadShare { get; init; }

    /// <summary>Whether it reads all partitions at one moment.</summary>
    public bool TakesCuts { get; init; } = true;

    public ClientOperation? Next(long moment, long now)
    {
        bool knowsBatches = repetitions.Count > 0;
        ClientOperation operation = SpreadShare > 0 && !_queues.IsWaiting && random.Chance(SpreadShare) ? SpreadBatch(moment, now)
            : hasCollections && (_queues.IsWaiting || random.Chance(0.25)) ? _queues.Next(At(moment, now, ""))
            : hasCollections && random.Chance(0.75) ? _collections.Next(At(moment, now, ""))
            : knowsBatches && random.Chance(0.35) ? _shared.Next(At(moment, now, ""))
            : knowsBatches && random.Chance(0.1) ? OnRegisters(moment, now)
            : OnRegister(moment, now);
        if (operation.IsOfOneMoment && !TakesCuts)
        {
            return Next(moment, now);
        }

        if (!operation.IsWrite)
        {
            return operation is { IsOfOneMoment: false, Operation: not Operation.Await } && random.Chance(0.5) ? operation with { MaxStalenessMs = random.Chance(0.7) ? 0 : (uint)random.Next(1, 300) } : operation;
        }

        return repetitions.Count > 0 && random.Chance(0.5) ? operation with { Repetition = random.Pick(repetitions) } : operation;
    }

    public void Saw(ClientOperation finished)
    {
        if (CollectionKeys.Has(finished.Key))
        {
            _queues.Saw(finished);
        }
        else if (!SharedKeys.IsRegister(finished.Key))
        {
            _shared.Saw(finished);
        }
        else
        {
            _registers.Saw(finished);
        }
    }

    private ClientOperation SpreadBatch(long moment, long now)
    {
        ClientOperation operation;
        do
        {
            operation = _shared.Next(At(moment, now, ""));
        }
        while (operation.Operation != Operation.Batch || !SharedKeys.IsSpread(operation.Key));
        return operation;
    }

    /// <summary>Two or three keys in one batch: one condition that isn't met prevents all.</summary>
    private ClientOperation OnRegisters(long moment, long now)
    {
        ClientOperation[] parts = [.. Enumerable.Range(0, random.Next(2, 4)).Select(_ => OnRegister(moment, now)).DistinctBy(part => part.Key)];
        return At(moment, now, parts[0].Key) with { Operation = Operation.Batch, Parts = parts };
    }

    private ClientOperation OnRegister(long moment, long now)
    {
        ClientOperation operation = _registers.Next(At(moment, now, ""));
        return setsDeadlines && operation.Key is not ("hot0" or "hot2") ? operation.MaybeOfDeadline(random) : operation;
    }

    private ClientOperation At(long moment, long now, string key) =>
        new() { Invoked = moment, InvokedAt = now, Client = client, Key = key, Operation = Operation.Get };
}

/// <summary>One read of each of some keys: what is left at the end. A bank's log is read together with its other keys.</summary>
internal sealed class ReadEach(int client, IEnumerable<string> keys) : IWorkload
{
    private readonly Queue<string> _keys = new(keys);

    public ClientOperation? Next(long moment, long now)
    {
        if (!_keys.TryDequeue(out string? key))
        {
            return null;
        }

        ClientOperation get = new() { Invoked = moment, InvokedAt = now, Client = client, Key = key, Operation = Operation.Get };
        return CollectionKeys.Has(key) ? CollectionWorkload.ReadAll(get, key)
            : SharedKeys.IsBank(key) ? SharedWorkload.ReadAll(get, SharedKeys.BankOf(key)) : get;
    }

    public void Saw(ClientOperation finished)
    {
    }
}
