using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Collections;

/// <summary>A keyspace that takes calls on one key as text, and checks its checksum and memory when it is disposed.</summary>
internal sealed class HashKeyspace : IDisposable
{
    private readonly KeyspaceArena _arena = new();

    public HashKeyspace(uint level = OldLevels.FieldExpiry)
    {
        State = new KeyspaceState(_arena, Collect.Options);
        Apply(Command.Level(level));
    }

    public KeyspaceState State { get; private set; }

    public static Command CallOf(Function function, string arguments) =>
        CollectionWorld.Call(function, keys: 1, [.. arguments.Split(' ').Select(Encoding.ASCII.GetBytes)]);

    public ApplyStatus Apply(in Command command)
    {
        ApplyResult result = default;
        State.Apply(command, ref result, new ArrayBufferWriter<byte>());
        return result.Status;
    }

    /// <summary>Moves group time, and removes at most so many keys and fields.</summary>
    public void Advance(ulong timeMs, uint limit = 0) => Apply(Command.Advance(timeMs, limit));

    /// <summary>The numbers, strings and nulls of the result, separated by spaces.</summary>
    public string Call(Function function, string arguments)
    {
        ApplyResult result = default;
        State.Apply(CallOf(function, arguments), ref result);
        Assert.Equal(ApplyStatus.Applied, result.Status);
        List<string> words = [];
        for (var reader = new ResultReader(result.Payload); reader.TryRead(out ResultNode node);)
        {
            words.AddRange(node.Kind switch
            {
                ResultKind.Integer => [node.Number.ToString(CultureInfo.InvariantCulture)],
                ResultKind.Bytes => [Encoding.ASCII.GetString(node.Bytes)],
                ResultKind.Null => ["nil"],
                _ => [],
            });
        }

        return string.Join(' ', words);
    }

    public ApplyStatus Edit(byte[] key, byte[] log) => Apply(CollectionWorld.Call(Function.Edit, keys: 1, [key, log, []]));

    /// <summary>The log that builds a hash, as listings have it; null if the key is absent.</summary>
    public byte[]? Describe(string key)
    {
        var log = new ArrayBufferWriter<byte>();
        return State.TryGet(default, Encoding.ASCII.GetBytes(key), out ValueView value) && value.Describe(0, 1 << 30, log) == 0
            ? log.WrittenSpan.ToArray()
            : null;
    }

    /// <summary>The changes after a revision.</summary>
    public List<(ChangeKind Kind, byte[] Key, byte[] Log)> ChangesAfter(Revision revision, bool withEvents = false)
    {
        var changes = new ChangeList([]);
        var query = new ChangeQuery { After = revision, MaxBytes = long.MaxValue, MaxScannedBytes = long.MaxValue };
        State.ReadChanges(query with { WithEvents = withEvents }, ref changes);
        return changes.All;
    }

    /// <summary>Replaces the keyspace by its snapshot.</summary>
    public void Reload()
    {
        (byte[] snapshot, ulong checksum) = (State.SnapshotAll(), State.Checksum);
        State.Dispose();
        State = Collect.Load(_arena, snapshot);
        Assert.Equal((checksum, checksum), (State.Checksum, State.RecomputeChecksum()));
    }

    public void Dispose()
    {
        Assert.Equal(State.RecomputeChecksum(), State.Checksum);
        State.Dispose();
        Assert.Equal(0, State.MemoryBytes);
        _arena.Dispose();
    }

    private readonly record struct ChangeList(List<(ChangeKind Kind, byte[] Key, byte[] Log)> All) : IChangeVisitor
    {
        public void Visit(ChangeView change) => All.Add((change.Kind, change.Key.ToArray(), change.Value.ToArray()));
    }
}
