using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>Another process is writing to the copy.</summary>
internal sealed class CopyConflictException(string message) : Exception(message);

/// <summary>
/// The server that is kept equal to a cluster: a Redis, or another cluster. What is written to it goes in transactions, each with the place up to which it has the cluster's
/// changes, so each change takes effect once, whatever is lost on the way. Not thread-safe; of no use any more after an exception.
/// </summary>
internal sealed class CopyTarget : IAsyncDisposable
{
    /// <summary>The words of <c>XCLAIM key group consumer 0 ID... TIME ms RETRYCOUNT n FORCE JUSTID</c> that are not IDs.</summary>
    private const int ClaimWordsBesidesIds = 11;

    private readonly RedisLink _link;
    private readonly byte[] _recordKey = Migration.MirrorKey;
    private readonly byte[] _aheadKey = [.. Migration.MirrorKey, .. Migration.AheadSuffix];
    private byte[]? _record;
    private int _database;
    private bool _mayEvictRecord;

    private CopyTarget(RedisLink link) => (_link, Ahead) = (link, new KeysAhead(_aheadKey));

    /// <summary>How far the copy is, as it was found or last written; null when there is no record.</summary>
    public Migration? Record => _record is null ? null : Migration.Parse(_record);

    /// <summary>The keys that it has newer than that.</summary>
    public KeysAhead Ahead { get; private set; }

    /// <summary>What the server supports.</summary>
    public TargetSupport Support { get; private set; } = new();

    public TargetFeatures Features => Support.Features;

    /// <summary>The data that the server didn't get. It is stored with the record.</summary>
    public Omissions Omissions { get; private set; } = new(null);

    /// <summary>The fence that keeps other clients from writing; null if there is none.</summary>
    public WriteFence? Fence { get; set; }

    /// <summary>Reads how far a copy is.</summary>
    /// <param name="link">The server; the copy's from now on.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public static async Task<CopyTarget> OpenAsync(RedisLink link, CancellationToken cancellationToken)
    {
        var target = new CopyTarget(link);
        try
        {
            link.Add("SELECT", 0);
            target.AddWatch();
            link.Add("HGETALL", target._aheadKey);
            await link.SendAsync(cancellationToken);
            (await link.ReadAsync(cancellationToken)).OrThrow();
            target._record = await target.ReadWatchedAsync(cancellationToken);
            IReadOnlyList<RedisReply> fields = (await link.ReadAsync(cancellationToken)).OrThrow().Items;
            for (int i = 0; i < fields.Count; i += 2)
            {
                target.Ahead.Load(fields[i].Bytes!, fields[i + 1].Text!);
            }

            target.Support = await TargetSupport.ProbeAsync(link, cancellationToken);
            target.Omissions = new Omissions(target.Record?.Omitted);
            return target;
        }
        catch
        {
            await link.DisposeAsync();
            throw;
        }
    }

    /// <summary>Begins a copy, whatever was known of one before.</summary>
    /// <param name="record">How far it is.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task BeginAsync(Migration record, CancellationToken cancellationToken)
    {
        (Ahead, Omissions) = (new KeysAhead(_aheadKey), new Omissions(null));
        while (await TryWriteAsync([new KeyCommand(_aheadKey, 0, ["DEL", _aheadKey])], record, cancellationToken) is null)
        {
            // Somebody has written the same record again.
        }
    }

    /// <summary>
    /// How many elements keys have; null of one that holds something else. A value of any other type, such as a stream, counts as one.
    /// Until the next <see cref="TryWriteAsync"/> nobody may change them.
    /// </summary>
    public async Task<long?[]> CountAsync(IReadOnlyList<(byte[] Key, KeyType Type)> keys, CancellationToken cancellationToken)
    {
        var isOurs = new List<bool>(keys.Count * 3);
        foreach ((byte[] key, KeyType type) in keys)
        {
            if (Select(KeyDatabase.Of(key)))
            {
                isOurs.Add(true);
            }

            RedisWord name = KeyDatabase.NameOf(key).ToArray();
            _link.Add("WATCH", name);
            _link.Add(TypeTable.Find(type) is ElementType counted ? counted.LengthCommand! : "TYPE", name);
            isOurs.AddRange(true, false);
        }

        await _link.SendAsync(cancellationToken);
        var counts = new List<long?>(keys.Count);
        foreach (bool isOur in isOurs)
        {
            RedisReply reply = await _link.ReadAsync(cancellationToken);
            if (isOur)
            {
                reply.OrThrow();
            }
            else if (keys[counts.Count].Type is var type && TypeTable.Find(type) is not ElementType)
            {
                counts.Add(reply.OrThrow().Text == type.Name() ? 1 : null);
            }
            else
            {
                counts.Add(reply.IsError ? new RedisErrorException(reply.Text!).Code == "WRONGTYPE" ? null : reply.OrThrow().Number : reply.Number);
            }
        }

        return [.. counts];
    }

    /// <summary>Carries out commands and writes the record, as one change.</summary>
    /// <returns>The keys whose commands failed, with why; null when nothing was done, since a key has changed that was counted.</returns>
    /// <exception cref="CopyConflictException">Somebody else has changed the record; nothing was done.</exception>
    public async Task<IReadOnlyList<(byte[] Key, string Why)>?> TryWriteAsync(IReadOnlyList<KeyCommand> commands, Migration record, CancellationToken cancellationToken)
    {
        try
        {
            return await WriteAsync(commands, record, cancellationToken);
        }
        catch (IOException lost)
        {
            throw new IOException($"can't write to {_link.Name}: {lost.Message}", lost);
        }
    }

    /// <summary>Whether a cluster refused a transaction for its size. This object stays usable.</summary>
    public static bool IsTooLarge(string? error) => error?.Contains(LimitErrors.RedisTag, StringComparison.Ordinal) == true;

    /// <summary>What the server says about eviction; null if it refuses INFO.</summary>
    public async Task<EvictionState?> ReadEvictionsAsync(CancellationToken cancellationToken)
    {
        RedisReply memory = await _link.CallAsync(["INFO", "memory"], cancellationToken);
        RedisReply stats = await _link.CallAsync(["INFO", "stats"], cancellationToken);
        var info = new RedisInfo($"{memory.Text}\n{stats.Text}");
        string? policy = info.Text("maxmemory_policy");

        // A cluster never evicts the record, but a Redis does.
        _mayEvictRecord = policy?.StartsWith("allkeys", StringComparison.Ordinal) == true;
        return policy is null ? null : new EvictionState(policy != "noeviction", info.Number("evicted_keys"));
    }

    /// <summary>Deletes the staging keys of unfinished keys. Those stay noted, so the copy writes them again when it resumes.</summary>
    public async Task DeleteUnfinishedAsync(CancellationToken cancellationToken)
    {
        // A server without free memory refuses a transaction, but not a plain DEL.
        foreach (byte[] key in Ahead.Unfinished)
        {
            (await _link.CallAsync(["SELECT", KeyDatabase.Of(key)], cancellationToken)).OrThrow();
            _database = KeyDatabase.Of(key);
            RedisWord[] deletion = ["DEL", KeyDatabase.NameOf(KeyWriter.StagingOf(key)).ToArray()];
            if (await WriteFence.WriteAloneAsync(_link, Fence, deletion, cancellationToken) is { } error)
            {
                throw new RedisErrorException(error);
            }
        }
    }

    /// <summary>A page of a database's keys that a cluster can have, with the next cursor; null if the server lacks the database.</summary>
    public async Task<(string Next, IReadOnlyList<byte[]> Keys)?> ScanAsync(int database, string from, CancellationToken cancellationToken)
    {
        RedisReply selected = await _link.CallAsync(["SELECT", database], cancellationToken);
        RedisReply page = await _link.CallAsync(["SCAN", from, "COUNT", 1_000], cancellationToken);
        (await _link.CallAsync(["SELECT", 0], cancellationToken)).OrThrow();
        _database = 0;
        return selected.IsError ? null : (page.OrThrow().Items[0].Text!,
        [
            .. page.Items[1].Items.Where(key => new SourceKey(database, key.Bytes!).Problem is null)
                .Select(key => KeyDatabase.KeyOf(database, key.Bytes)),
        ]);
    }

    /// <summary>Those of some keys that hold what a cluster can hold, too.</summary>
    public async Task<IReadOnlyList<(byte[] Key, KeyType Type)>> KnownAsync(IReadOnlyList<byte[]> keys, CancellationToken cancellationToken)
    {
        RedisReply[] types = await AskAsync(_link, "TYPE", keys, cancellationToken);
        _database = 0;
        return [.. keys.Zip(types, (key, type) => (Key: key, Type: KeyTypeNames.Find(type.Text!)))
            .Where(key => key.Type is not null).Select(key => (key.Key, key.Type!.Value))];
    }

    /// <summary>Asks a server the same of several keys.</summary>
    public static async Task<RedisReply[]> AskAsync(RedisLink link, string command, IReadOnlyList<byte[]> keys, CancellationToken cancellationToken)
    {
        // All in one database: each is asked for with one command.
        if (keys.Count == 0)
        {
            return [];
        }

        link.Add("SELECT", KeyDatabase.Of(keys[0]));
        foreach (byte[] key in keys)
        {
            link.Add(command, KeyDatabase.NameOf(key).ToArray());
        }

        link.Add("SELECT", 0);
        await link.SendAsync(cancellationToken);
        (await link.ReadAsync(cancellationToken)).OrThrow();
        var replies = new RedisReply[keys.Count];
        for (int i = 0; i < replies.Length; i++)
        {
            replies[i] = (await link.ReadAsync(cancellationToken)).OrThrow();
        }

        (await link.ReadAsync(cancellationToken)).OrThrow();
        return replies;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _link.DisposeAsync();

    private async Task<IReadOnlyList<(byte[] Key, string Why)>?> WriteAsync(IReadOnlyList<KeyCommand> commands, Migration record, CancellationToken cancellationToken)
    {
        KeyCommand[] supported = [.. commands.Where(IsSupported)];
        (int, RedisWord[]) position = (0, ["SET", _recordKey, (record with { Omitted = Omissions.Text }).ToBytes()]);
        (int, RedisWord[])[] data = [.. supported.Select(static command => (command.Database, command.Words))];

        // A cluster's flush would delete a record that precedes it, and a script behind the fence needs a first write that may be refused.
        TransactionOutcome outcome = Fence is null
            ? await RunAsync([.. data, position], cancellationToken)
            : await RunAsync(Fence, [position, .. data], cancellationToken);
        byte[]? before = _record;
        if ((outcome.Refused?.Error ?? outcome.Exec) is { IsError: true } refusal && IsTooLarge(refusal.Text))
        {
            // The caller may continue with smaller transactions.
            await ReadWatchedAsync(cancellationToken);
        }

        outcome.Refused?.Error.OrThrow();
        outcome.Exec.OrThrow();
        _record = await ReadWatchedAsync(cancellationToken);
        if (outcome.Exec.IsNull)
        {
            return _record.AsSpan().SequenceEqual(before) || (_record is null && _mayEvictRecord) ? null
                : throw new CopyConflictException(
                    $"another process is already copying data to {_link.Name}: run only one at a time");
        }

        return [.. supported.Zip(outcome.Replies.Skip(Fence is null ? 0 : 1))
            .Where(pair => HasFailed(pair.First, pair.Second)).Select(pair => (pair.First.Key, pair.Second.Text!))];
    }

    private async Task<TransactionOutcome> RunAsync((int, RedisWord[])[] commands, CancellationToken cancellationToken)
    {
        var transaction = RedisTransaction.Of(_link, commands, _database);
        AddWatch();
        await _link.SendAsync(cancellationToken);
        return await transaction.ReadAsync(cancellationToken);
    }

    private async Task<TransactionOutcome> RunAsync(WriteFence fence, (int, RedisWord[])[] commands, CancellationToken cancellationToken)
    {
        TransactionOutcome outcome = await fence.RunAsync(_link, commands, _database, cancellationToken);
        AddWatch();
        await _link.SendAsync(cancellationToken);
        return outcome;
    }

    private bool IsSupported(KeyCommand command)
    {
        string? lacking = Support.Lacks(command);
        if (lacking is not null)
        {
            Omissions.Add(lacking, command.Key);
        }

        return lacking is null;
    }

    private bool HasFailed(KeyCommand command, RedisReply reply)
    {
        if (reply.IsError && command.Is("XIDMPRECORD"))
        {
            // Its entry was deleted, so writing the stream again wouldn't help.
            Omissions.Add(TargetSupport.Producers, command.Key);
            return false;
        }

        // XCLAIM replies with the IDs that it made pending, and skips those that the stream lacks.
        if (reply.Type == RespType.Array && command.Is("XCLAIM") && reply.Items.Count < command.Words.Length - ClaimWordsBesidesIds)
        {
            Omissions.Add(TargetSupport.DeletedPending, command.Key);
        }

        // A staging key that has expired leaves nothing to rename.
        return reply.IsError && !(reply.Text == "ERR no such key" && command.Is("RENAME"));
    }

    private bool Select(int database)
    {
        if (database == _database)
        {
            return false;
        }

        _link.Add("SELECT", database);
        _database = database;
        return true;
    }

    private void AddWatch()
    {
        _link.Add("WATCH", _recordKey);
        _link.Add("GET", _recordKey);
        _database = 0;
    }

    private async Task<byte[]?> ReadWatchedAsync(CancellationToken cancellationToken)
    {
        (await _link.ReadAsync(cancellationToken)).OrThrow();
        return (await _link.ReadAsync(cancellationToken)).OrThrow().Bytes;
    }
}
