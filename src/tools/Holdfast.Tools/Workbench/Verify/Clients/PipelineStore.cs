using System.Text;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>Sends pipelines of Redis commands, each once, over one connection. When that is lost it connects to the next node.</summary>
internal sealed class PipelineStore(HoldfastClientOptions options, KeyNames names) : IAsyncDisposable
{
    private static readonly TimeSpan ReconnectPause = TimeSpan.FromMilliseconds(200);

    private RedisLink? _link;
    private int _node;

    /// <summary>Sends commands on the keys of a round in one write, and returns them with their outcomes.</summary>
    public async Task<PipelineCommand[]> RunAsync(int round, IReadOnlyList<PipelineCommand> pipeline, CancellationToken cancellationToken)
    {
        PipelineCommand[] results = [.. pipeline.Select(static command => command with { Outcome = OperationOutcome.NotApplied })];
        try
        {
            _link ??= await RedisLink.OpenAsync(
                options with { Endpoints = [options.Endpoints[_node % options.Endpoints.Count]] }, cancellationToken);
            for (int i = 0; i < results.Length; i++)
            {
                results[i] = results[i] with { Outcome = OperationOutcome.Unknown };
                IEnumerable<string> words = results[i].Words(key => Encoding.Latin1.GetString(names.Of(round, key)));
                _link.Add([.. words.Select(static word => (RedisWord)word)]);
            }

            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(2 * options.Timeout);
            await _link.SendAsync(timeout.Token);
            for (int i = 0; i < results.Length; i++)
            {
                results[i] = Complete(results[i], await _link.ReadAsync(timeout.Token));
            }
        }
        catch (Exception lost) when (lost is IOException or RedisErrorException or OperationCanceledException
            && !cancellationToken.IsCancellationRequested)
        {
            await DisposeAsync();
            _node++;
            await Task.Delay(ReconnectPause, cancellationToken);
        }

        return results;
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

    // Only UNKNOWN says that a write may have been applied (docs/guides/redis.md).
    private static PipelineCommand Complete(PipelineCommand command, RedisReply reply) => reply.IsError
        ? command with
        {
            Outcome = reply.Text!.StartsWith("UNKNOWN", StringComparison.Ordinal) ? OperationOutcome.Unknown : OperationOutcome.NotApplied,
        }
        : command with
        {
            Outcome = OperationOutcome.Done,
            Reply = reply.Type == RespType.Array ? string.Join(' ', reply.Items.Select(static item => item.Text)) : reply.Text ?? "",
        };
}
