using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.History;

/// <summary>How the history stores the causes of changes. The tests of the Redis front end check the events of each command.</summary>
public sealed class ChangeCauseTests : IDisposable
{
    private static readonly Slot Slot = new(9);
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;

    public ChangeCauseTests() => _keyspace = new KeyspaceState(_arena, Collect.Options);

    public void Dispose()
    {
        _keyspace.Dispose();
        Assert.Equal(0, _keyspace.MemoryBytes);
        _arena.Dispose();
    }

    [Fact]
    public void A_cause_takes_no_memory_and_is_recorded_from_its_level_on()
    {
        Apply(Command.Level(OldLevels.KeyEvents - 1));
        _keyspace.Put(Slot, "a"u8, "1"u8, Lifetime.At(99));
        long bytes = _keyspace.HistoryBytes;
        Apply(Command.Level(OldLevels.KeyEvents));
        _keyspace.Put(Slot, "b"u8, "1"u8, Lifetime.At(99));

        Assert.Equal(2 * bytes, _keyspace.HistoryBytes);
        Assert.Equal(["1 Put 0000", "2 Put 4498"], Read(_keyspace));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(50_000)]
    public void Causes_survive_a_snapshot(int count)
    {
        Apply(Command.Level(OldLevels.KeyEvents));
        ApplyBatch(count, operations: 1, puts: 1);
        ApplyBatch(count, operations: 0, puts: 0);
        ApplyBatch(count, operations: 2, puts: 3);
        string[] expected =
        [
            $"1 Events {count - 1}", "1 Put 001A", $"2 Events {count}", $"3 Events {count - 1}", "3 Put 001A", "4 Put 0001", "5 Put 0018",
        ];
        Assert.Equal(expected, Read(_keyspace));

        byte[] snapshot = _keyspace.SnapshotAll();
        using KeyspaceState loaded = Collect.Load(_arena, snapshot);
        Assert.Equal(expected, Read(loaded));
        Assert.Equal(snapshot, loaded.SnapshotAll());
        Assert.Equal(4, loaded.ChangesAfter(0).Count);
        loaded.Put(Slot, "k"u8, "1"u8);
        Assert.Equal("6 Put 0018", Read(loaded)[^1]);
    }

    [Fact]
    public void Causes_do_not_outlast_their_batch()
    {
        Apply(Command.Level(OldLevels.KeyEvents));
        ApplyBatch(causes: 3, operations: 5, puts: 0);
        _keyspace.Put(Slot, "k"u8, "1"u8);
        Assert.Equal(["1 Put 4018"], Read(_keyspace));
    }

    private static List<string> Read(KeyspaceState keyspace)
    {
        var visitor = new Visitor([]);
        keyspace.ReadChanges(new ChangeQuery { WithEvents = true }, ref visitor);
        return visitor.Changes;
    }

    private void ApplyBatch(int causes, int operations, int puts)
    {
        byte[] list = new byte[causes * ChangeCause.Size];
        for (int i = 0; i < causes; i++)
        {
            new ChangeCause(KeyEvent.IncrBy).Write(list.AsSpan(i * ChangeCause.Size));
        }

        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Call(NotifyCall.Of("k"u8, list, operations).Value, [9, 0]));
        for (int i = 0; i < puts; i++)
        {
            batch.Add(Command.Put(Slot, "k"u8, "1"u8));
        }

        Apply(batch.ToCommand());
    }

    private void Apply(in Command command)
    {
        ApplyResult result = default;
        _keyspace.Apply(command, ref result);
        Assert.Equal(ApplyStatus.Applied, result.Status);
    }

    private readonly record struct Visitor(List<string> Changes) : IChangeVisitor
    {
        public void Visit(ChangeView change) => Changes.Add(change.Kind == ChangeKind.Events
            ? $"{change.Revision.Value} Events {change.Value.Length / ChangeCause.Size}"
            : $"{change.Revision.Value} {change.Kind} {change.Cause.Bits:X4}");
    }
}
