using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Shell.Syntax;
using Holdfast.Client;
using Holdfast.Redis;

namespace Holdfast.Cli.Shell.RedisMode;

/// <summary>Runs a shell's Redis commands over one connection, which is opened on demand. A command is never sent twice.</summary>
internal sealed class RedisSession(CliHost host, Func<HoldfastClientOptions> options, ConnectionState state, ReplyPrinter printer)
    : IAsyncDisposable
{
    /// <summary>Lets the node's own timeout error arrive first, because it says whether the command was applied.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private ShellConnection? _connection;
    private string _replyMode = "ON";

    /// <summary>Runs a command, prints its replies, and returns its exit status.</summary>
    public async Task<int> RunAsync(byte[][] words, CancellationToken cancellationToken)
    {
        string name = ConnectionState.Keyword(words, 0);
        if (name == "SYNC")
        {
            throw new UsageException("SYNC sends an RDB file; use 'export FILE' or 'redis-cli --rdb FILE'");
        }

        if (_connection is { IsLost: true })
        {
            await DisconnectAsync();
        }

        if (state.ReplyIfAborted(words) is { } local)
        {
            return printer.Print(words, local);
        }

        // The node keeps replying, because the shell needs the replies to follow the connection's state.
        bool isReplyMode = name == "CLIENT" && words.Length == 3 && ConnectionState.Keyword(words, 1) == "REPLY" && !state.InTransaction;
        string mode = isReplyMode ? ConnectionState.Keyword(words, 2) : name == "RESET" ? "ON" : "";
        if (mode is "OFF" or "SKIP")
        {
            _replyMode = _replyMode == "OFF" ? "OFF" : mode;
            return ExitStatus.Done;
        }

        bool isQuiet = mode != "ON" && _replyMode != "ON";
        _replyMode = isQuiet && _replyMode == "OFF" ? "OFF" : "ON";
        return await TryRunAsync(name, words, isQuiet, cancellationToken);
    }

    /// <summary>Closes the connection. The next command opens a new one.</summary>
    public async Task DisconnectAsync()
    {
        state.Disconnect();
        if (_connection is { } connection)
        {
            _connection = null;
            await connection.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync() => await DisconnectAsync();

    private static bool IsSubscription(string name) => name.EndsWith("SUBSCRIBE", StringComparison.OrdinalIgnoreCase);

    private async Task<int> TryRunAsync(string name, byte[][] words, bool isQuiet, CancellationToken cancellationToken)
    {
        bool isFreshLogin = name == "AUTH" && _connection is null;
        bool isSent = false;
        try
        {
            ShellConnection connection = _connection ?? await ConnectAsync(name, cancellationToken);
            isSent = true;
            await connection.SendAsync(words, cancellationToken);
            int status = await ReadRepliesAsync(connection, name, words, isQuiet, cancellationToken);
            if (state.IsStreaming)
            {
                await StreamAsync(connection, cancellationToken);
            }

            if (state.IsStreaming || isFreshLogin || name is "RESET" or "QUIT")
            {
                await DisconnectAsync();
            }

            return status;
        }
        catch (Exception failure) when (failure is IOException or RedisErrorException or OperationCanceledException)
        {
            bool isInDoubt = isSent && !state.IsStreaming;
            await DisconnectAsync();
            state.Fail(words);
            if (failure is ReaderGoneException or OperationCanceledException)
            {
                throw;
            }

            string doubt = isInDoubt ? "; the command may have been applied" : "";
            throw new CommandFailedException($"{failure.Message.TrimEnd('.')}{doubt}", ExitStatus.Refused);
        }
    }

    private async Task<ShellConnection> ConnectAsync(string command, CancellationToken cancellationToken)
    {
        // AUTH and RESET must work even if the previous login or state is now refused. Their connection is closed afterward.
        bool isBare = command is "AUTH" or "RESET";
        HoldfastClientOptions current = isBare ? options() with { User = null, Secret = null } : options();
        _connection = await ShellConnection.OpenAsync(current, cancellationToken);
        foreach (byte[][] setting in isBare ? [] : state.Settings)
        {
            await _connection.SendAsync(setting, cancellationToken);
            (await _connection.ReadAsync(current.Timeout, cancellationToken)).OrThrow();
        }

        return _connection;
    }

    private async Task<int> ReadRepliesAsync(
        ShellConnection connection, string name, byte[][] words, bool isQuiet, CancellationToken cancellationToken)
    {
        TimeSpan timeout = RedisSyntax.Find(name) is { MayBlock: true } && !state.InTransaction
            ? Timeout.InfiniteTimeSpan
            : options().Timeout + Grace;

        // These commands reply once per channel.
        int left = IsSubscription(name) && !state.InTransaction ? Math.Max(1, words.Length - 1) : 1;
        int status = ExitStatus.Done;
        while (left > 0 && status == ExitStatus.Done)
        {
            RedisReply reply = await connection.ReadAsync(timeout, cancellationToken);
            if (reply is { Type: RespType.Push, Items: [var kind, ..] } && !IsSubscription(kind.Text ?? ""))
            {
                printer.Print([], reply);
                continue;
            }

            left--;
            state.Apply(words, reply);
            status = isQuiet && !reply.IsError ? ExitStatus.Done : printer.Print(words, reply);
        }

        return status;
    }

    private async Task StreamAsync(ShellConnection connection, CancellationToken cancellationToken)
    {
        if (host.Terminal is not null)
        {
            await host.Out.WriteLineAsync("Reading messages... (press Ctrl-C to stop)", CancellationToken.None);
        }

        try
        {
            while (true)
            {
                if (!connection.HasReply)
                {
                    await host.Out.FlushAsync(CancellationToken.None);
                }

                printer.Print([], await connection.ReadAsync(Timeout.InfiniteTimeSpan, cancellationToken));
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ctrl-C is how a stream ends.
        }
    }
}
