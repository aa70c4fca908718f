using System.Net.Sockets;
using Holdfast.Client;
using Holdfast.Client.Connections;
using Holdfast.Redis;

namespace Holdfast.RedisClient;

/// <summary>
/// A connection that speaks the Redis protocol, to a Redis or to a node of Holdfast. Commands that were added go out together, and their
/// replies come in the same order. Not thread-safe, but one may write while another reads.
/// </summary>
public sealed class RedisLink : IAsyncDisposable
{
    private readonly Stream _stream;
    private readonly RedisWriter _writer = new();

    private RedisLink(Stream stream, TimeSpan silence, string name) =>
        (_stream, Input, Name) = (stream, new RedisReader(stream, silence), name);

    /// <summary>What comes from the other side.</summary>
    public RedisReader Input { get; }

    /// <summary>The other side, for messages.</summary>
    public string Name { get; }

    /// <summary>Connects to a Redis. Of the options it takes the timeouts.</summary>
    /// <exception cref="IOException">There is no connection; the message says to whom and why.</exception>
    /// <exception cref="RedisErrorException">The login or the database was refused.</exception>
    public static async Task<RedisLink> OpenAsync(RedisAddress address, HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        options = options with
        {
            UseTls = address.UseTls,
            User = address.User,
            Secret = address.Secret,
            AuthorityFile = address.AuthorityFile,
            ClientCertificates = address.ClientCertificates,
        };
        RedisLink link = await OpenAsync(address.Endpoint, options, address.ToString(), cancellationToken);
        if (address.Database != 0)
        {
            await link.StartAsync(["SELECT", address.Database], cancellationToken);
        }

        return link;
    }

    /// <summary>Connects to the first of a cluster's nodes that takes it.</summary>
    /// <inheritdoc cref="OpenAsync(RedisAddress, HoldfastClientOptions, CancellationToken)"/>
    public static async Task<RedisLink> OpenAsync(HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        for (int i = 0; ; i++)
        {
            try
            {
                return await OpenAsync(options.Endpoints[i], options, $"the node at {options.Endpoints[i]}", cancellationToken);
            }
            catch (IOException) when (i < options.Endpoints.Count - 1)
            {
                // The next one may be up.
            }
            catch (RedisErrorException refusal) when (options.User is null && refusal.Code is "ERR" or "WRONGPASS")
            {
                // The other protocols find the user by its secret, but AUTH with only a secret means the default user.
                throw new RedisErrorException($"{refusal.Message} Unless the secret is the default user's, name its user with --user.");
            }
        }
    }

    /// <summary>Appends a command to what goes out with the next <see cref="SendAsync"/>.</summary>
    public void Add(params ReadOnlySpan<RedisWord> words) => _writer.Add(words);

    /// <summary>Sends what was added.</summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    public async Task SendAsync(CancellationToken cancellationToken)
    {
        await _stream.WriteAsync(_writer.Written, cancellationToken);
        _writer.Clear();
    }

    /// <summary>The reply to the oldest command that has none yet.</summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    public ValueTask<RedisReply> ReadAsync(CancellationToken cancellationToken) => Input.ReadAsync(cancellationToken);

    /// <summary>Sends a command, and gives its reply, which may be an error.</summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    public async Task<RedisReply> CallAsync(RedisWord[] words, CancellationToken cancellationToken)
    {
        Add(words);
        await SendAsync(cancellationToken);
        return await ReadAsync(cancellationToken);
    }

    /// <summary>
    /// Sends commands for a database, and returns their replies. The connection is in the first database before and after.
    /// </summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    /// <exception cref="RedisErrorException">The database was refused; nothing was sent.</exception>
    public async Task<IReadOnlyList<RedisReply>> CallInAsync(
        int database, IReadOnlyList<byte[][]> commands, CancellationToken cancellationToken)
    {
        if (database != 0)
        {
            (await CallAsync(["SELECT", database], cancellationToken)).OrThrow();
        }

        foreach (byte[][] words in commands)
        {
            Add([.. words.Select(word => (RedisWord)word)]);
        }

        Add("SELECT", 0);
        await SendAsync(cancellationToken);
        var replies = new RedisReply[commands.Count];
        for (int i = 0; i < replies.Length; i++)
        {
            replies[i] = await ReadAsync(cancellationToken);
        }

        await ReadAsync(cancellationToken);
        return replies;
    }

    /// <summary>Logs in or, without a secret, checks that no login is required. Returns the server's refusal, or null.</summary>
    /// <remarks>Temporary errors, such as LOADING, don't count as a refusal.</remarks>
    /// <exception cref="IOException">The connection was lost.</exception>
    public async Task<string?> FindLoginErrorAsync(string? user, string? secret, CancellationToken cancellationToken)
    {
        try
        {
            (await CallAsync(secret is null ? ["PING"] : AuthCommand(user, secret), cancellationToken)).OrThrow();
            return null;
        }
        catch (RedisErrorException error)
        {
            bool isRefusal = error.Code is "NOAUTH" or "WRONGPASS" || (secret is not null && error.Code == "ERR");
            return isRefusal ? WithoutArguments(error) : null;
        }
    }

    /// <summary>Closes the connection, which fails a read or write in flight. Thread-safe.</summary>
    public void Abort() => _stream.Dispose();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    private static async Task<RedisLink> OpenAsync(Endpoint endpoint, HoldfastClientOptions options, string name, CancellationToken cancellationToken)
    {
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        bound.CancelAfter(options.Timeout);
        RedisLink link;
        try
        {
            link = new RedisLink(await ClientStream.OpenAsync(endpoint, options, bound.Token), options.Timeout, name);
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            throw new IOException($"can't connect to {name}: {failure.Message}", failure);
        }
        catch (OperationCanceledException late) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"can't connect to {name}: timed out after {options.Timeout.TotalSeconds:0.#} s", late);
        }

        if (options.Secret is { } secret)
        {
            await link.StartAsync(AuthCommand(options.User, secret), cancellationToken);
        }

        return link;
    }

    // Before version 6 a Redis has no users, and takes the password alone.
    private static RedisWord[] AuthCommand(string? user, string secret) => user is null ? ["AUTH", secret] : ["AUTH", user, secret];

    // A Redis whose AUTH command is renamed quotes the arguments, and so the password, in its "unknown command" error.
    private static string WithoutArguments(RedisErrorException error) => error.Message.Split(", with args", 2)[0].TrimEnd('.');

    /// <summary>Sends a command without which the connection is of no use.</summary>
    private async Task StartAsync(RedisWord[] words, CancellationToken cancellationToken)
    {
        try
        {
            (await CallAsync(words, cancellationToken)).OrThrow();
        }
        catch (RedisErrorException refusal)
        {
            await DisposeAsync();

            // The error code must remain the first word.
            throw new RedisErrorException($"{WithoutArguments(refusal)} (from {Name}).");
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }
}
