using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>
/// A client of the Redis protocol that sends each command once, to one node, and goes on to the next when it loses that. A batch is a transaction.
/// </summary>
internal sealed class RespStore(HoldfastClientOptions options, KeyNames names) : IStore
{
    /// <summary>A node that refuses connections is not asked again and again.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private RedisLink? _link;
    private int _node;

    /// <inheritdoc/>
    public async Task<ClientOperation> RunAsync(int round, ClientOperation asked, CancellationToken cancellationToken)
    {
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        bound.CancelAfter(options.Timeout);
        bool isSent = false;
        try
        {
            await ConnectAsync(bound.Token);
            isSent = true;
            bool isBatch = asked.Operation == Operation.Batch;
            Add(round, asked, isBatch);
            await _link!.SendAsync(bound.Token);
            for (int queued = isBatch ? asked.Parts.Count + 1 : 0; queued > 0; queued--)
            {
                await _link.ReadAsync(bound.Token);
            }

            return Complete(asked, await _link.ReadAsync(bound.Token));
        }
        catch (Exception lost) when (lost is IOException or RedisErrorException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            await DisposeAsync();
            _node++;
            await Task.Delay(Pause, cancellationToken);
            return asked with { Fault = FaultCode.Timeout, Outcome = isSent && asked.IsWrite ? OperationOutcome.Unknown : OperationOutcome.NotApplied };
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_link is { } open)
        {
            _link = null;
            await open.DisposeAsync();
        }
    }

    private async Task ConnectAsync(CancellationToken cancellationToken) =>
        _link ??= await RedisLink.OpenAsync(options with { Endpoints = [options.Endpoints[_node % options.Endpoints.Count]] }, cancellationToken);

    private void Add(int round, ClientOperation asked, bool isBatch)
    {
        if (!isBatch)
        {
            _link!.Add(CommandOf(round, asked));
            return;
        }

        _link!.Add("MULTI");
        foreach (ClientOperation part in asked.Parts)
        {
            _link.Add(CommandOf(round, part));
        }

        _link.Add("EXEC");
    }

    private RedisWord[] CommandOf(int round, ClientOperation operation)
    {
        byte[] key = names.Of(round, operation.Key);
        return operation.Operation switch
        {
            Operation.Get => ["GET", key],
            Operation.Put => ["SET", key, operation.Value],
            Operation.Append => ["APPEND", key, operation.Value],
            _ => ["INCRBY", key, operation.Argument],
        };
    }

    /// <summary>Only UNKNOWN says that a write may have been done (docs/guides/redis.md).</summary>
    private static ClientOperation Complete(ClientOperation asked, RedisReply reply)
    {
        if (reply.IsError)
        {
            bool isOpen = asked.IsWrite && reply.Text!.StartsWith("UNKNOWN", StringComparison.Ordinal);
            return asked with { Fault = FaultCode.Timeout, Outcome = isOpen ? OperationOutcome.Unknown : OperationOutcome.NotApplied };
        }

        ClientOperation told = asked with { Outcome = OperationOutcome.Done };
        return asked.Operation switch
        {
            Operation.Get => told with { Found = reply.Text is not null, Read = reply.Text ?? "" },
            Operation.Batch => told with { Told = [.. asked.Parts.Zip(reply.Items, AnswerOf)] },
            _ => told with { Number = reply.Number, LacksRevision = true },
        };
    }

    private static KeyAnswer AnswerOf(ClientOperation part, RedisReply reply) => part.Operation switch
    {
        Operation.Get => new KeyAnswer(part.Key, reply.Text is not null, reply.Text ?? "", 0, reply.Text?.Length ?? 0, 0),
        Operation.Put => new KeyAnswer(part.Key, false, "", 0, 0, 0) { Changed = true },
        _ => new KeyAnswer(part.Key, false, "", reply.Number, reply.Number, 0) { Changed = true },
    };
}
