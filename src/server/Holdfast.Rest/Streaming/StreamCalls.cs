using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Streaming;

/// <summary>Subscriptions and MONITOR as server-sent events. A Redis session does the work, so its rules apply. Thread-safe.</summary>
internal sealed class StreamCalls(RestOptions options, CancellationToken stopping)
{
    private const int MaxSubscriptions = 1000;

    private static readonly (string Parameter, string Command)[] Kinds =
        [("channel", "SUBSCRIBE"), ("pattern", "PSUBSCRIBE"), ("shard_channel", "SSUBSCRIBE")];

    private int _open;

    /// <summary><c>GET /v1/subscribe</c>.</summary>
    public async ValueTask<Problem?> SubscribeAsync(RestCall call)
    {
        if (call.Query.Check([.. Kinds.Select(static kind => kind.Parameter)]) is { } unknown)
        {
            return unknown;
        }

        var commands = new ArrayBufferWriter<byte>();
        int count = 0;
        foreach ((string parameter, string command) in Kinds)
        {
            byte[][] names = [.. call.Query.All(parameter)];
            count += names.Length;
            if (names.Length > 0)
            {
                Write(commands, command, names);
            }
        }

        return count is > 0 and <= MaxSubscriptions
            ? await StreamAsync(call, commands.WrittenMemory, count)
            : Problem.Of(FaultCode.BadRequest, $"Give 1 to {MaxSubscriptions} of the parameters 'channel', 'pattern' and 'shard_channel'.");
    }

    /// <summary><c>GET /v1/monitor</c>.</summary>
    public async ValueTask<Problem?> MonitorAsync(RestCall call)
    {
        var command = new ArrayBufferWriter<byte>();
        Write(command, "MONITOR", []);
        return call.Query.Check() ?? await StreamAsync(call, command.WrittenMemory, confirmations: 1);
    }

    private static void Write(ArrayBufferWriter<byte> output, string command, byte[][] arguments)
    {
        output.WriteHeader(RespType.Array, 1 + arguments.Length);
        output.WriteBulk(Encoding.ASCII.GetBytes(command));
        foreach (byte[] argument in arguments)
        {
            output.WriteBulk(argument);
        }
    }

    private async ValueTask<Problem?> StreamAsync(RestCall call, ReadOnlyMemory<byte> commands, int confirmations)
    {
        if (options.Streams is not { } port)
        {
            return Problem.Of(FaultCode.Unsupported, "This node does not accept Redis commands over HTTP.");
        }

        try
        {
            return Interlocked.Increment(ref _open) > options.MaxStreams
                ? Problem.Of(FaultCode.Overloaded, $"The node has reached its limit of {options.MaxStreams} streams.")
                : await RunAsync(call, port, commands, new StreamOutput(call, confirmations));
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }

    private async ValueTask<Problem?> RunAsync(RestCall call, StreamPort port, ReadOnlyMemory<byte> commands, StreamOutput output)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted, stopping);
        try
        {
            return output.End(await port(call.Login, commands, output.WriteAsync, ended.Token));
        }
        catch (OperationCanceledException) when (!call.Aborted.IsCancellationRequested)
        {
            return output.Refusal ?? output.End(DisconnectReason.Shutdown);
        }
    }
}
