using System.Globalization;
using System.Text;
using Holdfast.Client;
using Holdfast.RedisClient;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>
/// A connection on which a Redis sends what a replica gets: a dump of all keys unless it can go on from where the last connection ended,
/// and then each change.
/// </summary>
internal sealed class ReplicationLink : IAsyncDisposable
{
    private const int HistoryLength = 40;

    /// <summary>The newest Valkey whose dumps can be read.</summary>
    private const string ValkeyVersion = "9.1.0";

    private const int PieceBytes = 256 * 1024;

    /// <summary>A Redis tells its replicas something every ten seconds, unless it was set otherwise.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(60);

    private readonly RedisLink _link;

    private ReplicationLink(RedisLink link, ReplicationPosition place, bool isWhole) => (_link, Place, IsWhole) = (link, place, isWhole);

    /// <summary>Where the changes begin that come.</summary>
    public ReplicationPosition Place { get; }

    /// <summary>Whether a dump of all keys comes first.</summary>
    public bool IsWhole { get; }

    /// <summary>Asks for what comes after a place.</summary>
    /// <exception cref="IOException">There is no connection, or the server can't serve replicas at the moment.</exception>
    /// <exception cref="TransferException">It doesn't serve replicas to this user, or at all.</exception>
    public static async Task<ReplicationLink> OpenAsync(RedisAddress address, HoldfastClientOptions options, ReplicationPosition after, CancellationToken cancellationToken)
    {
        RedisLink link = await RedisLink.OpenAsync(address with { Database = 0 }, options with { Timeout = Silence }, cancellationToken);
        try
        {
            // Without a port of its own, nobody takes it for a server that could become the master. Old versions know no capabilities.
            await link.CallAsync(["REPLCONF", "capa", "eof", "capa", "psync2"], cancellationToken);

            // Valkey dumps in an older format for a replica of unknown version, and fails if a value doesn't fit it. Redis refuses this.
            await link.CallAsync(["REPLCONF", "version", ValkeyVersion], cancellationToken);
            link.Add("PSYNC", after.History, after.Offset + 1);
            await link.SendAsync(cancellationToken);
            string[] reply = Encoding.ASCII.GetString(await ReadAnswerAsync(link.Input, cancellationToken)).Split(' ');
            return reply switch
            {
                ["+FULLRESYNC", { Length: HistoryLength } history, { } offset] when long.TryParse(offset, NumberStyles.None, CultureInfo.InvariantCulture, out long bytes) =>
                    new ReplicationLink(link, new ReplicationPosition(history, bytes, Database: 0), isWhole: true),

                // The history has another name when another server became the master.
                ["+CONTINUE", { Length: HistoryLength } history] => new ReplicationLink(link, after with { History = history }, isWhole: false),
                ["+CONTINUE", ..] => new ReplicationLink(link, after, isWhole: false),
                ["-NOMASTERLINK" or "-LOADING" or "-BUSY" or "-MASTERDOWN" or "-MISCONF" or "-TRYAGAIN", ..]
                    or ["-ERR", "BGSAVE" or "max", ..] =>
                    throw new IOException($"{address} can't serve replicas yet: {string.Join(' ', reply)[1..]}"),
                _ => throw new TransferException(
                    $"{address} refused replication (PSYNC): {string.Join(' ', reply).TrimStart('-')}; grant the PSYNC permission, or "
                    + $"copy the data with 'redis-cli --rdb dump.rdb' and 'holdfast import dump.rdb'"),
            };
        }
        catch (EndOfStreamException closed)
        {
            await link.DisposeAsync();
            throw new IOException($"{address} closed the connection in reply to PSYNC; see its log", closed);
        }
        catch
        {
            await link.DisposeAsync();
            throw;
        }
    }

    /// <summary>Receives the dump that comes first.</summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    public async Task ReceiveDumpAsync(Stream dump, Action<long> progress, CancellationToken cancellationToken)
    {
        try
        {
            await ReadDumpAsync(dump, progress, cancellationToken);
        }
        catch (IOException lost)
        {
            throw new IOException(
                $"the dump from {_link.Name} was interrupted after {dump.Position} bytes ({lost.Message}); see that server's log", lost);
        }
    }

    private async Task ReadDumpAsync(Stream dump, Action<long> progress, CancellationToken cancellationToken)
    {
        string head = Encoding.ASCII.GetString(await ReadAnswerAsync(_link.Input, cancellationToken));
        if (head.StartsWith("$EOF:", StringComparison.Ordinal) && head.Length == "$EOF:".Length + HistoryLength)
        {
            await ReceiveToMarkAsync(dump, Encoding.ASCII.GetBytes(head["$EOF:".Length..]), progress, cancellationToken);
            return;
        }

        if (!head.StartsWith('$') || !long.TryParse(head.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out long left))
        {
            throw new IOException($"{_link.Name} sent no dump: {head}");
        }

        byte[] piece = new byte[PieceBytes];
        for (long whole = left; left > 0; progress(whole - left))
        {
            int read = await _link.Input.ReadSomeAsync(piece.AsMemory(0, (int)Math.Min(piece.Length, left)), cancellationToken);
            await dump.WriteAsync(piece.AsMemory(0, read), cancellationToken);
            left -= read;
        }
    }

    /// <summary>Puts all changes into a spool as they come, and tells the server how far it is. It ends with the connection, and then ends the spool.</summary>
    /// <param name="spool">Where they go.</param>
    /// <param name="appliedTo">What the server is told: up to where its changes are kept.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task ReceiveAsync(Spool spool, Func<long> appliedTo, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task telling = TellAsync(appliedTo, over.Token);
        try
        {
            byte[] piece = new byte[PieceBytes];
            while (true)
            {
                int read = await _link.Input.ReadSomeAsync(piece, over.Token);
                await spool.AppendAsync(piece.AsMemory(0, read), over.Token);
            }
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            spool.End(new IOException($"lost the connection to {_link.Name}: {failure.Message}", failure));
        }
        finally
        {
            await over.CancelAsync();
            await telling;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _link.DisposeAsync();

    /// <summary>A line that says something: empty ones only keep the connection alive.</summary>
    private static async Task<byte[]> ReadAnswerAsync(RedisReader input, CancellationToken cancellationToken)
    {
        byte[] line;
        do
        {
            line = await input.ReadLineAsync(cancellationToken);
        }
        while (line.Length == 0);
        return line;
    }

    /// <summary>The mark is the last that comes before the server is told something.</summary>
    private async Task ReceiveToMarkAsync(Stream dump, byte[] mark, Action<long> progress, CancellationToken cancellationToken)
    {
        // The last bytes are held back, since they may be the beginning of the mark.
        byte[] piece = new byte[PieceBytes + mark.Length];
        int held = 0;
        for (long written = 0; ; progress(written))
        {
            int end = held + await _link.Input.ReadSomeAsync(piece.AsMemory(held), cancellationToken);
            bool isOver = piece.AsSpan(0, end).EndsWith(mark);
            int whole = Math.Max(0, end - mark.Length);
            await dump.WriteAsync(piece.AsMemory(0, whole), cancellationToken);
            if (isOver)
            {
                return;
            }

            written += whole;
            piece.AsSpan(whole, end - whole).CopyTo(piece);
            held = end - whole;
        }
    }

    private async Task TellAsync(Func<long> appliedTo, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                _link.Add("REPLCONF", "ACK", appliedTo());
                await _link.SendAsync(cancellationToken);
                await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            }
        }
        catch (Exception over) when (over is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // Who reads sees it as well.
        }
    }
}
