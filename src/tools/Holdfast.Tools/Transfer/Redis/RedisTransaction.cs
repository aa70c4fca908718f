using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Transfer.Redis;

/// <summary>What became of a transaction.</summary>
/// <param name="Refused">The first command that can't be part of the transaction, or whose database can't, with why; nothing was done.</param>
/// <param name="Exec">The reply to EXEC: null when a watched key has changed, an error when nothing was done or nobody knows.</param>
/// <param name="Replies">The replies to the commands; none unless they were carried out.</param>
internal sealed record TransactionOutcome((int Index, RedisReply Error)? Refused, RedisReply Exec, IReadOnlyList<RedisReply> Replies);

/// <summary>Commands that a server carries out as one change, in whatever databases. Its words go out with the link's next send.</summary>
internal sealed class RedisTransaction
{
    private readonly RedisLink _link;

    /// <summary>What replies come to: a command, or the selection of its database.</summary>
    private readonly List<(int Command, bool IsSelection)> _sent = [];

    private int _database;
    private int _count;

    /// <param name="link">The connection.</param>
    /// <param name="database">The database that it is in.</param>
    public RedisTransaction(RedisLink link, int database = 0)
    {
        (_link, _database) = (link, database);
        link.Add("MULTI");
    }

    /// <summary>Adds a whole transaction, with its <see cref="End"/>.</summary>
    public static RedisTransaction Of(RedisLink link, IEnumerable<(int Database, RedisWord[] Words)> commands, int database)
    {
        var transaction = new RedisTransaction(link, database);
        foreach ((int Database, RedisWord[] Words) command in commands)
        {
            transaction.Add(command.Database, command.Words);
        }

        transaction.End();
        return transaction;
    }

    public void Add(int database, RedisWord[] words)
    {
        Select(database);
        _link.Add(words);
        _sent.Add((_count++, false));
    }

    /// <summary>Ends it. The connection is in the first database then, whatever becomes of it.</summary>
    public void End()
    {
        Select(0);
        _link.Add("EXEC");

        // Where nothing was done, neither was the last selection.
        _link.Add("SELECT", 0);
    }

    /// <summary>Reads what became of it, once all was sent.</summary>
    /// <exception cref="IOException">The connection was lost.</exception>
    /// <exception cref="RedisErrorException">The server takes no transactions.</exception>
    public async Task<TransactionOutcome> ReadAsync(CancellationToken cancellationToken)
    {
        (await _link.ReadAsync(cancellationToken)).OrThrow();
        (int Index, RedisReply Error)? refused = null;
        foreach ((int command, _) in _sent)
        {
            RedisReply queued = await _link.ReadAsync(cancellationToken);
            if (queued.IsError)
            {
                refused ??= (command, queued);
            }
        }

        RedisReply exec = await _link.ReadAsync(cancellationToken);
        (await _link.ReadAsync(cancellationToken)).OrThrow();
        return new TransactionOutcome(refused, exec, [.. _sent.Zip(exec.Items).Where(pair => !pair.First.IsSelection).Select(pair => pair.Second)]);
    }

    private void Select(int database)
    {
        if (database != _database)
        {
            _link.Add("SELECT", database);
            _sent.Add((_count, true));
            _database = database;
        }
    }
}
