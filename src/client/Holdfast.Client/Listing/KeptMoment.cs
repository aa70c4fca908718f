using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Primitives;

namespace Holdfast.Client.Listing;

/// <summary>The moment that a listing shows, which the partitions keep until it is disposed; none where a listing shows what is there as it goes.</summary>
internal sealed class KeptMoment : IAsyncDisposable
{
    private readonly Caller _caller;
    private readonly PartitionId[] _partitions;

    private KeptMoment(Caller caller, PartitionId[] partitions, TransactionId id) => (_caller, _partitions, Id) = (caller, partitions, id);

    /// <summary>What pages are to name.</summary>
    public TransactionId Id { get; }

    /// <summary>The partitions that keep it.</summary>
    public IReadOnlyList<PartitionId> Partitions => _partitions;

    /// <summary>Takes a snapshot for a listing of one partition, if the options request one.</summary>
    public static ValueTask<KeptMoment> OfOneAsync(
        Caller caller, PartitionId partition, ListOptions options, CancellationToken cancellationToken) =>
        BeginAsync(caller, _ => [partition], options, cancellationToken);

    /// <summary>Takes a snapshot for a listing of all partitions, including any that were added after the layout.</summary>
    public static ValueTask<KeptMoment> OfAllAsync(
        Caller caller, SlotLayout layout, ListOptions options, CancellationToken cancellationToken) =>
        BeginAsync(caller, count => PartitionId.First(count > 0 ? count : layout.Partitions), options, cancellationToken);

    private static async ValueTask<KeptMoment> BeginAsync(
        Caller caller, Func<int, PartitionId[]> select, ListOptions options, CancellationToken cancellationToken)
    {
        if (!options.Snapshot)
        {
            return new KeptMoment(caller, [], default);
        }

        if (options.Stale || options.MaxStaleness is not null || options.FromReplica)
        {
            throw new ArgumentException(
                "Snapshot cannot be used with Stale, MaxStaleness or FromReplica, because snapshots are read from the leaders",
                nameof(options));
        }

        Answer answer = await caller.CallAsync(new Call { Operation = Operation.Cut, Repeatable = true, Timeout = options.Timeout }, cancellationToken).ConfigureAwait(false);
        return new KeptMoment(caller, select((int)answer.Number), TransactionId.Read(answer.Payload));
    }

    /// <summary>The revision of each partition in the snapshot.</summary>
    public async Task<ulong[]> RevisionsAsync(CancellationToken cancellationToken)
    {
        Answer[] counts = await Task.WhenAll(_partitions.Select(partition =>
            _caller.CallAsync(new Call { Operation = Operation.Count, Partition = partition, Cut = Id }, cancellationToken)))
            .ConfigureAwait(false);
        return [.. counts.Select(static count => count.Revision.Value)];
    }

    /// <summary>Lets the partitions forget it, which they would do by themselves after minutes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Id.IsNone)
        {
            return;
        }

        try
        {
            await Task.WhenAll(_partitions.Select(partition =>
                _caller.CallAsync(new Call { Operation = Operation.EndCut, Partition = partition, Cut = Id, Timeout = TimeSpan.FromSeconds(1) }, CancellationToken.None)))
                .ConfigureAwait(false);
        }
        catch (HoldfastException)
        {
            // They forget it later.
        }
    }
}
