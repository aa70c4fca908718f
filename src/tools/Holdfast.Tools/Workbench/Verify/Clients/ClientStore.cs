using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>The .NET client.</summary>
/// <param name="client">The client.</param>
/// <param name="names">The keys.</param>
/// <param name="readsStale">Whether reads are answered by any replica from what it has, which no check may let pass.</param>
internal sealed class ClientStore(IHoldfastClient client, KeyNames names, bool readsStale = false) : IStore
{
    /// <inheritdoc/>
    public async Task<ClientOperation> RunAsync(int round, ClientOperation asked, CancellationToken cancellationToken)
    {
        try
        {
            ClientOperation told = asked.Operation switch
            {
                Operation.Get => await GetAsync(round, asked, cancellationToken),
                Operation.Append => await AppendAsync(round, asked, cancellationToken),
                Operation.Delete => await DeleteAsync(round, asked, cancellationToken),
                Operation.List => await ListAsync(round, asked, cancellationToken),
                Operation.Put => await PutAsync(round, asked, cancellationToken),
                _ => await BatchAsync(round, asked, cancellationToken),
            };
            return told with { Outcome = OperationOutcome.Done };
        }
        catch (HoldfastException failure)
        {
            return Fail(asked, failure);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => client.DisposeAsync();

    /// <summary>An operation that failed.</summary>
    public static ClientOperation Fail(ClientOperation asked, HoldfastException failure) => asked with
    {
        Fault = failure.Code,
        Revision = failure.Fault.Revision.Value,
        Number = failure.BatchIndex ?? -1,
        Outcome = failure.Code is FaultCode.ConditionFailed or FaultCode.NotAnInteger or FaultCode.Overflow ? OperationOutcome.Refused
            : failure.Outcome == Outcome.NotApplied || !asked.IsWrite ? OperationOutcome.NotApplied
            : OperationOutcome.Unknown,
    };

    private async Task<ClientOperation> GetAsync(int round, ClientOperation get, CancellationToken cancellationToken)
    {
        var options = new ReadOptions { FromReplica = get.MaxStalenessMs is not null, Stale = readsStale };
        StoredValue? value = await client.GetAsync(names.Of(round, get.Key), options, cancellationToken);
        return value is null ? get : get with { Found = true, Read = Text(value.Value), Revision = value.Revision.Value };
    }

    private async Task<ClientOperation> PutAsync(int round, ClientOperation put, CancellationToken cancellationToken)
    {
        PutResult result = await client.PutAsync(names.Of(round, put.Key), Bytes(put.Value), OptionsOf(put), cancellationToken);
        return put with { Created = result.Created, Revision = result.Revision.Value };
    }

    private async Task<ClientOperation> AppendAsync(int round, ClientOperation append, CancellationToken cancellationToken)
    {
        AppendResult result = await client.AppendAsync(names.Of(round, append.Key), Bytes(append.Value), OptionsOf(append), cancellationToken);
        return append with { Created = result.Created, Revision = result.Revision.Value, Number = result.Length };
    }

    private async Task<ClientOperation> DeleteAsync(int round, ClientOperation delete, CancellationToken cancellationToken)
    {
        DeleteResult result = await client.DeleteAsync(names.Of(round, delete.Key), OptionsOf(delete), cancellationToken);
        return delete with { Found = result.Deleted, Revision = result.Revision.Value, Number = result.Deleted ? 1 : 0 };
    }

    private async Task<ClientOperation> ListAsync(int round, ClientOperation list, CancellationToken cancellationToken)
    {
        var told = new List<KeyAnswer>();
        var options = new ListOptions { Prefix = names.Of(round, list.Key), Snapshot = list.IsOfOneMoment };
        await foreach (ListItem item in client.ListAsync(options, cancellationToken))
        {
            told.Add(new KeyAnswer(names.Find(item.Key)!.Value.Key, true, Text(item.Value), 0, item.Value.Length, item.Revision.Value));
        }

        return list with { Told = told };
    }

    // An increment alone is a batch, too: only its results say whether the key was created.
    private async Task<ClientOperation> BatchAsync(int round, ClientOperation asked, CancellationToken cancellationToken)
    {
        bool isBatch = asked.Operation == Operation.Batch;
        IReadOnlyList<ClientOperation> parts = isBatch ? asked.Parts : [asked];
        var batch = new Batch();
        foreach (ClientOperation part in parts)
        {
            Add(batch, names.Of(round, part.Key), part);
        }

        BatchResult result = await client.BatchAsync(batch, OptionsOf(asked with { Flags = RequestFlags.None }), cancellationToken);
        return isBatch ? asked with { Told = [.. result.Results.Select((told, i) => AnswerOf(parts[i], told))] }
            : asked with { Created = result.Results[0].Created, Number = result.Results[0].Number, Revision = result.Results[0].Revision.Value };
    }

    private static void Add(Batch batch, byte[] key, ClientOperation part) => _ = part.Operation switch
    {
        Operation.Get => batch.Get(key),
        Operation.Put => batch.Put(key, Bytes(part.Value)),
        Operation.Append => batch.Append(key, Bytes(part.Value)),
        Operation.Increment => batch.Increment(key, part.Argument),
        Operation.Check => batch.Check(key, new Revision(part.IfRevision)),
        _ => throw Invariant.Unreachable($"no workload has a batch with {part.Operation}"),
    };

    private static KeyAnswer AnswerOf(ClientOperation part, BatchOperationResult told) =>
        new(part.Key, told.Found, told.Value is { } value ? Text(value) : "", told.Number, told.Length, told.Revision.Value)
        {
            Created = told.Created,
            Changed = part.Operation is Operation.Put or Operation.Append or Operation.Increment,
        };

    private static WriteOptions OptionsOf(ClientOperation write) => new()
    {
        ExactlyOnce = write.Repetition != Repetition.None,
        IfAbsent = write.Flags.HasFlag(RequestFlags.IfAbsent),
        IfRevision = write.Flags.HasFlag(RequestFlags.IfRevision) ? new Revision(write.IfRevision) : null,
    };

    private static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    private static string Text(byte[] bytes) => Encoding.Latin1.GetString(bytes);
}
