using System.Buffers;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Transfer.Files;

/// <summary>
/// Writes RESP commands for <c>redis-cli --pipe</c>. They can represent every key, and are safe to run again. Wherever their execution
/// stops, each key is whole or absent: a small key is one transaction, and a large one is built under a <see cref="StagingKey"/>.
/// </summary>
internal sealed class RespRecordWriter(TimeProvider clock) : IRecordWriter
{
    private const int MaxWords = 500;
    private const int MaxTransactionCommands = 500;

    private readonly RedisWriter _writer = new();
    private int _database;
    private bool _hasFieldExpiry;

    /// <summary>Whether an item has the state of XADD IDMP. Commands can't record the messages of entries that were deleted.</summary>
    public static bool OmitsProducers(ListItem item)
    {
        for (var reader = new EditReader(item.Value); item.Type == KeyType.Stream && reader.TryRead(out EditItem step);)
        {
            if (step.Name is [(byte)StreamPart.Idempotency, ..])
            {
                return true;
            }
        }

        return false;
    }

    public void Begin(IBufferWriter<byte> output)
    {
    }

    public void Write(IBufferWriter<byte> output, ListItem item)
    {
        Select(KeyDatabase.Of(item.Key));
        RedisWord key = NameOf(item.Key);
        List<RedisWord[]> commands = item is { From: 0, Next: 0 } && CommandsOf(key, item) is { Count: <= MaxTransactionCommands } whole
            ? whole
            : WriteStaged(key, item);
        if (item.Next == 0 && item.TimeToLive is { } left)
        {
            commands.Add(["PEXPIREAT", key, (item.Received ?? clock.GetUtcNow()).ToUnixTimeMilliseconds() + (long)left.TotalMilliseconds]);
        }

        WriteAll(commands.Count > 1 ? [["MULTI"], .. commands, ["EXEC"]] : commands);
        output.Write(_writer.Written.Span);
        _writer.Clear();
    }

    public void Write(IBufferWriter<byte> output, InventoryRecord record)
    {
        IReadOnlyList<byte[][]> commands = record.ToCommands() is [_, ..] some
            ? some
            : throw new TransferException("Redis commands can't hold it, but a .jsonl file can");
        Select(0);
        WriteAll([.. commands.Select(static words => Array.ConvertAll(words, static word => (RedisWord)word))]);
        output.Write(_writer.Written.Span);
        _writer.Clear();
    }

    public void End(IBufferWriter<byte> output)
    {
    }

    public void Dispose()
    {
    }

    private static ReadOnlyMemory<byte> NameOf(byte[] key) => key.AsMemory(^KeyDatabase.NameOf(key).Length);

    private static List<RedisWord[]> CommandsOf(RedisWord key, ListItem item)
    {
        if (item.Type == KeyType.String)
        {
            return [["SET", key, item.Value]];
        }

        if (item.Type == KeyType.Json)
        {
            // JSON.SET alone would keep an old TTL, and fail on another type.
            return [["DEL", key], ["JSON.SET", key, "$", ListedDocuments.TextOf(item)]];
        }

        List<RedisWord[]> commands = [];
        var target = new TargetFeatures(IsBeforeRedis7: false, HasXNack: false, KeepsProducers: false);
        var sequence = new CommandSequence(key, target, KeyCommands.UniqueWord, commands.Add) { MaxWords = MaxWords, Elements = item.From };
        sequence.TryAddLog(item.Value, isPart: true);
        sequence.Flush();
        return commands;
    }

    /// <summary>Writes a part of a large collection. After the last part, returns the commands that publish the collection.</summary>
    private List<RedisWord[]> WriteStaged(RedisWord key, ListItem item)
    {
        if (item.From == 0)
        {
            // The old value goes first, so that memory needn't hold both.
            _writer.Add("DEL", key);
            _hasFieldExpiry = false;
        }

        RedisWord staging = NameOf(StagingKey.Of(item.Key, "export"));
        WriteAll(CommandsOf(staging, item));
        _hasFieldExpiry |= EditLog.HasFieldExpiry(item.Value);
        if (item.Next > 0)
        {
            return [];
        }

        // RENAME fails for a hash whose fields have all expired, so a temporary field keeps it.
        RedisWord[] rename = ["RENAME", staging, key];
        return _hasFieldExpiry ? [["HSET", staging, KeyCommands.UniqueWord, ""], rename, ["HDEL", key, KeyCommands.UniqueWord]] : [rename];
    }

    private void Select(int database)
    {
        if (database != _database)
        {
            // A file that starts with SELECT in capitals is imported as an append-only file, whose transactions may be split.
            _writer.Add("select", database);
            _database = database;
        }
    }

    private void WriteAll(List<RedisWord[]> commands) => commands.ForEach(command => _writer.Add(command));
}
