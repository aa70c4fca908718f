using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.History;

public sealed class KeyObserverTests : IDisposable, IKeyObserver
{
    private const ulong Now = 1_000_000;

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;
    private readonly List<string> _seen = [];

    public KeyObserverTests()
    {
        // Observers must not depend on how much history is kept.
        _keyspace = new KeyspaceState(_arena, Collect.NoHistory);
        Apply(Command.Level(FeatureLevels.Newest), stampMs: 0);
        Apply(Command.Put(default, "a"u8, "1"u8, lifetime: Lifetime.After(10)));
        _keyspace.Observers.Add(this);
    }

    public void Dispose()
    {
        _keyspace.Dispose();
        _arena.Dispose();
    }

    void IKeyObserver.KeyChanged(ReadOnlySpan<byte> key, ChangeKind kind)
    {
        string value = _keyspace.TryGet(default, key, out ValueView found) ? $"={Encoding.ASCII.GetString(found.Value)}" : "";
        _seen.Add($"{kind} {Encoding.ASCII.GetString(key)}{value}");
    }

    [Fact]
    public void Writes_to_strings_and_collections_are_reported()
    {
        Apply(Command.Append(default, "a"u8, "2"u8));
        Apply(Command.Expire(default, "a"u8, Lifetime.None));
        Apply(CollectionWorld.Call(Function.RPush, keys: 1, ["list"u8.ToArray(), "x"u8.ToArray()]));
        Apply(Command.Delete(default, "a"u8));
        Apply(Command.Delete(default, "absent"u8));

        Assert.Equal(["Put a=12", "Put a=12", "Edit list=", "Delete a"], _seen);
    }

    [Fact]
    public void Expiry_eviction_and_flush_are_reported()
    {
        Apply(Command.Advance(Now + 10, limit: 10), Now + 10);
        Apply(Command.Put(default, "b"u8, "1"u8));
        var victims = new ArrayBufferWriter<byte>();
        Victims.Write(_keyspace.Table.FindByName("b"u8), victims);
        Apply(Command.Evict(victims.WrittenSpan));
        Apply(Command.Put(default, "c"u8, "1"u8));
        Apply(Command.Flush());

        Assert.Equal(["Expire a", "Put b=1", "Evict b", "Put c=1", "Flush "], _seen);
    }

    [Fact]
    public void A_batch_is_reported_after_all_of_it_is_applied()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Increment(default, "a"u8, 1));
        batch.Add(Command.Increment(default, "a"u8, 1));
        Apply(batch.ToCommand());

        Assert.Equal(["Put a=3", "Put a=3"], _seen);
    }

    [Fact]
    public void A_batch_that_is_undone_is_not_reported()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Delete(default, "a"u8));
        batch.Add(Command.Check(default, "absent"u8, Condition.Present));

        Assert.Equal(ApplyStatus.ConditionFailed, Apply(batch.ToCommand()));
        Assert.Empty(_seen);
    }

    [Fact]
    public void A_transaction_is_reported_when_it_finishes_and_not_for_its_trial()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Delete(default, "a"u8));
        var operations = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(batch.ToCommand(), operations);

        Assert.Equal(ApplyStatus.Applied, Step(CommandKind.Prepare, TransactionFlags.None, operations.WrittenSpan));
        Assert.Empty(_seen);
        Step(CommandKind.Finish, TransactionFlags.Commits, []);
        Assert.Equal(["Delete a"], _seen);
    }

    [Fact]
    public void An_observer_that_is_added_twice_is_notified_once_and_not_after_its_removal()
    {
        _keyspace.Observers.Add(this);
        Apply(Command.Put(default, "b"u8, "1"u8));
        _keyspace.Observers.Remove(this);
        Apply(Command.Put(default, "c"u8, "1"u8));

        Assert.Equal(["Put b=1"], _seen);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(64 << 20)]
    public void Random_commands_are_reported_as_the_model_has_them(long historyBytes)
    {
        using var world = new World(seed: 7, keys: 200, slots: 4, Collect.Options with { MaxHistoryBytes = historyBytes })
        {
            FlushShare = 1,
        };
        var recorder = new Recorder();
        world.Keyspace.Observers.Add(recorder);
        for (int i = 0; i < 10_000; i++)
        {
            world.Step();
        }

        Assert.Equal(world.Model.Changes.Select(static change => (change.Kind, Convert.ToHexString(change.Key))), recorder.Changes);
    }

    private ApplyStatus Step(CommandKind kind, TransactionFlags flags, ReadOnlySpan<byte> operations)
    {
        var body = new ArrayBufferWriter<byte>();
        new TransactionBody { Id = new TransactionId(1, 2), EndMs = Now + 1_000, Flags = flags, Operations = operations }.Write(body);
        return Apply(Command.Step(kind, body.WrittenSpan));
    }

    private ApplyStatus Apply(Command command, ulong stampMs = Now)
    {
        ApplyResult result = default;
        command.StampMs = stampMs;
        _keyspace.Apply(command, ref result, new ArrayBufferWriter<byte>());
        return result.Status;
    }

    private sealed class Recorder : IKeyObserver
    {
        public List<(ChangeKind, string)> Changes { get; } = [];

        public void KeyChanged(ReadOnlySpan<byte> key, ChangeKind kind) => Changes.Add((kind, Convert.ToHexString(key)));
    }
}
