using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Files;

/// <summary>Writes RESP commands for <c>redis-cli --pipe</c>. They can represent every key, and are safe to run again.</summary>
internal sealed class RespRecordWriter(TimeProvider clock) : IRecordWriter
{
    private const int MostElements = 500;

    private readonly RedisWriter _writer = new();
    private int _database;

    public void Begin(IBufferWriter<byte> output)
    {
    }

    public void Write(IBufferWriter<byte> output, ListItem item)
    {
        int database = KeyDatabase.Of(item.Key);
        ReadOnlyMemory<byte> key = item.Key.AsMemory(^KeyDatabase.NameOf(item.Key).Length);
        if (database != _database)
        {
            _writer.Add("SELECT", database);
            _database = database;
        }

        if (item.Type == KeyType.String)
        {
            _writer.Add("SET", key, item.Value);
        }
        else
        {
            if (item.From == 0)
            {
                _writer.Add("DEL", key);
            }

            if (item.Type == KeyType.Stream)
            {
                AddStream(key, item.Value);
            }
            else
            {
                AddElements(key, item.Value);
                AddFieldDeadlines(key, item.Value);
            }
        }

        // A collection must not expire before its last part has come.
        if (item.Next == 0 && item.TimeToLive is { } left)
        {
            _writer.Add("PEXPIREAT", key, clock.GetUtcNow().ToUnixTimeMilliseconds() + (long)left.TotalMilliseconds);
        }

        output.Write(_writer.Written.Span);
        _writer.Clear();
    }

    public void End(IBufferWriter<byte> output)
    {
    }

    public void Dispose()
    {
    }

    private void AddStream(ReadOnlyMemory<byte> key, ReadOnlySpan<byte> log)
    {
        var commands = new StreamCommands(key, isBeforeRedis7: false, words => _writer.Add(words));
        for (var reader = new EditReader(log); reader.TryRead(out EditItem step);)
        {
            commands.TryAdd(step);
        }

        commands.End();
    }

    private void AddElements(ReadOnlyMemory<byte> key, ReadOnlySpan<byte> log)
    {
        var reader = new EditReader(log);
        string name = reader.Type switch { KeyType.List => "RPUSH", KeyType.Set => "SADD", KeyType.Hash => "HSET", _ => "ZADD" };
        var words = new List<RedisWord> { name, key };
        while (reader.TryRead(out EditItem item))
        {
            if (item.Step is not (EditStep.Insert or EditStep.Put))
            {
                continue;
            }

            words.AddRange(reader.Type switch
            {
                KeyType.List => [item.Value.ToArray()],
                KeyType.Set => [item.Name.ToArray()],
                KeyType.Hash => [item.Name.ToArray(), item.Value.ToArray()],
                _ => [ScoreOf(item.Value), item.Name.ToArray()],
            });
            if (words.Count >= MostElements)
            {
                _writer.Add([.. words]);
                words.RemoveRange(2, words.Count - 2);
            }
        }

        if (words.Count > 2)
        {
            _writer.Add([.. words]);
        }
    }

    private void AddFieldDeadlines(ReadOnlyMemory<byte> key, ReadOnlySpan<byte> log)
    {
        for (var reader = new EditReader(log); reader.Type == KeyType.Hash && reader.TryRead(out EditItem item);)
        {
            if (item.Step == EditStep.Deadline)
            {
                _writer.Add("HPEXPIREAT", key, (long)item.DeadlineMs, "FIELDS", 1, item.Name.ToArray());
            }
        }
    }

    /// <summary>The score of an <see cref="EditLog"/> step, in the form that ZADD reads.</summary>
    public static string ScoreOf(ReadOnlySpan<byte> value) => BinaryPrimitives.ReadDoubleLittleEndian(value) switch
    {
        double.PositiveInfinity => "inf",
        double.NegativeInfinity => "-inf",
        var score => score.ToString("R", CultureInfo.InvariantCulture),
    };
}
