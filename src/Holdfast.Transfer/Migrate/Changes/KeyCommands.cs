using System.Buffers.Binary;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>
/// The commands that do to a key of one server what was done to it at another: plain ones, which all versions of Redis know. Not thread-safe.
/// </summary>
/// <param name="key">The key.</param>
/// <param name="target">What the server that gets them supports.</param>
internal sealed class KeyCommands(byte[] key, TargetFeatures target = default)
{
    /// <summary>What would take more is cheaper to read and write as a whole.</summary>
    private const int MostCommands = 1_000;

    /// <summary>A stream takes a command for each entry even when it is written as a whole.</summary>
    private const int MostCommandsOfStream = 4_000;

    /// <summary>So many words of elements go into one command.</summary>
    private const int MostWords = 1_000;

    private const int MostWordBytes = 1 << 20;

    /// <summary>Stands for elements of a list that are to be removed, and is none itself.</summary>
    private static readonly byte[] Marker = [.. "holdfast:"u8, .. Guid.NewGuid().ToByteArray()];

    private readonly int _database = KeyDatabase.Of(key);
    private readonly RedisWord _name = KeyDatabase.NameOf(key).ToArray();
    private readonly List<KeyCommand> _commands = [];

    // A command that takes more elements, as long as they are added in the same way.
    private readonly List<RedisWord> _open = [];
    private string _openName = "";
    private long _openBytes;
    private StreamCommands? _stream;

    /// <summary>The elements that the key has, where that is known: only lists need it.</summary>
    public long Count { get; set; }

    /// <summary>The commands, of which the last may have been taken by now.</summary>
    public List<KeyCommand> Take()
    {
        Close();
        return _commands;
    }

    /// <summary>Removes the key.</summary>
    public void Delete()
    {
        Add("DEL", _name);
        Count = 0;
    }

    /// <summary>Gives the key a string.</summary>
    public void Put(ReadOnlyMemory<byte> value) => Add("SET", _name, value);

    /// <summary>Sets when the key expires; zero is never.</summary>
    public void ExpireAt(ulong deadlineMs)
    {
        if (deadlineMs == 0)
        {
            Add("PERSIST", _name);
        }
        else
        {
            Add("PEXPIREAT", _name, (long)deadlineMs);
        }
    }

    /// <summary>Does what an <see cref="EditLog"/> says; false when it doesn't say all, or there are no good commands for it.</summary>
    /// <param name="log">It.</param>
    /// <param name="isPart">Whether it is a part of a whole collection, whose earlier parts were added before.</param>
    public bool TryEdit(ReadOnlySpan<byte> log, bool isPart = false)
    {
        var reader = new EditReader(log);
        while (reader.TryRead(out EditItem item))
        {
            bool isDone = item.Step switch
            {
                EditStep.Enlarge => true,
                EditStep.Resume => isPart,
                EditStep.Clear => Clear(),
                _ => reader.Type switch
                {
                    KeyType.List => TryEditList(item),
                    KeyType.Stream => (_stream ??= new StreamCommands(_name, target.IsBeforeRedis7, words => _commands.Add(new KeyCommand(key, _database, words)))).TryAdd(item),
                    KeyType.SortedSet when item.Step == EditStep.Remove => Add("ZREMRANGEBYRANK", _name, item.Index, item.Index + item.Count - 1),
                    _ => TryEditMembers(reader.Type, item),
                },
            };
            if (!isDone || (_commands.Count > (_stream is null ? MostCommands : MostCommandsOfStream) && !isPart))
            {
                return false;
            }
        }

        return !reader.Failed;
    }

    private bool Clear()
    {
        Delete();
        return true;
    }

    private bool TryEditMembers(KeyType type, in EditItem item)
    {
        byte[] name = item.Name.ToArray();
        switch (item.Step, type)
        {
            case (EditStep.Put or EditStep.Persist, KeyType.Hash):
                Extend("HSET", name, item.Value.ToArray());
                return true;
            case (EditStep.Deadline, _) when target.HasFieldExpiry:
                // If the copy lags, the field may already have expired there under its previous deadline.
                if (item.Cause == DeadlineCause.Changed)
                {
                    Extend("HSET", name, item.Value.ToArray());
                }

                return Add("HPEXPIREAT", _name, (long)item.DeadlineMs, "FIELDS", 1, name);
            case (EditStep.Deadline, _):
                return true;
            case (EditStep.Put, KeyType.SortedSet):
                Extend("ZADD", ScoreOf(item.Value), name);
                return true;
            case (EditStep.Put, _):
                Extend("SADD", name);
                return true;
            case (EditStep.Take or EditStep.Expire, _):
                Extend(type switch { KeyType.Hash => "HDEL", KeyType.SortedSet => "ZREM", _ => "SREM" }, name);
                return true;
            default:
                return false;
        }
    }

    private bool TryEditList(in EditItem item)
    {
        switch (item.Step)
        {
            case EditStep.Insert when item.Index == Count || item.Index == 0:
                Extend(item.Index == Count ? "RPUSH" : "LPUSH", item.Value.ToArray());
                Count++;
                return true;
            case EditStep.Set:
                return Add("LSET", _name, item.Index, item.Value.ToArray());
            case EditStep.Remove:
                Count -= item.Count;
                return Remove(item.Index, item.Count);
            default:
                // LINSERT wants an element that no other is equal to.
                return false;
        }
    }

    private bool Remove(long index, long count)
    {
        if (index == 0)
        {
            return Add("LTRIM", _name, count, -1);
        }

        if (index == Count)
        {
            return Add("LTRIM", _name, 0, index - 1);
        }

        for (long i = index; i < index + count && _commands.Count <= MostCommands; i++)
        {
            Add("LSET", _name, i, Marker);
        }

        return Add("LREM", _name, count, Marker);
    }

    private static RedisWord ScoreOf(ReadOnlySpan<byte> bytes)
    {
        double score = BinaryPrimitives.ReadDoubleLittleEndian(bytes);
        return double.IsInfinity(score) ? score > 0 ? "inf" : "-inf" : score.ToString("R", CultureInfo.InvariantCulture);
    }

    private void Extend(string name, params ReadOnlySpan<RedisWord> words)
    {
        if (name != _openName || _open.Count >= MostWords || _openBytes >= MostWordBytes)
        {
            Close();
            _openName = name;
            _open.AddRange(name, _name);
        }

        foreach (RedisWord word in words)
        {
            _open.Add(word);
            _openBytes += word.Bytes.Length;
        }
    }

    private void Close()
    {
        _stream?.End();
        _stream = null;
        if (_open.Count > 0)
        {
            _commands.Add(new KeyCommand(key, _database, [.. _open]));
            _open.Clear();
            (_openName, _openBytes) = ("", 0);
        }
    }

    private bool Add(params ReadOnlySpan<RedisWord> words)
    {
        Close();
        _commands.Add(new KeyCommand(key, _database, words.ToArray()));
        return true;
    }
}
