using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

/// <summary>Commands on ordinary keys neither see nor change a space.</summary>
public sealed class SpaceIsolationTests : IDisposable
{
    private static readonly byte[] Key = Name.Key.ToArray();
    private static readonly byte[] Unused = [.. SpaceName.Prefix, .. "unused"u8];
    private static readonly byte[] Plain = Bytes("plain");

    private readonly SpaceKeyspace _space = new();
    private readonly List<string> _items;

    public SpaceIsolationTests()
    {
        _space.Run(Txn(Put("a")));
        _items = _space.Items;
        State.Put(default, Plain, "1"u8);
        State.Put(default, KeyDatabase.KeyOf(15, Plain), "1"u8);
        State.Put(default, [0xFF, 0xFF], "1"u8);
    }

    private KeyspaceState State => _space.State;

    public void Dispose()
    {
        Assert.Equal(_items, _space.Items);
        _space.Dispose();
    }

    [Fact]
    public void Every_write_to_a_reserved_key_is_refused_whether_or_not_it_is_a_space()
    {
        Revision before = State.Revision;
        foreach (byte[] key in (byte[][])[Key, Unused])
        {
            AssertRefused(Command.Put(default, key, "1"u8));
            AssertRefused(Command.Append(default, key, "1"u8));
            AssertRefused(Command.Increment(default, key, 1));
            AssertRefused(Command.Delete(default, key));
            AssertRefused(Command.Expire(default, key, Lifetime.After(1)));
            AssertRefused(Command.Copy(default, Plain, default, key));
            AssertRefused(Command.Rename(default, Plain, default, key));
            AssertRefused(Command.Rename(default, key, default, Plain));
            AssertRefused(CollectionWorld.Call(Function.MSet, keys: 2, [Plain, key, Plain, Plain]));
            AssertRefused(CollectionWorld.Call(Function.SortStore, keys: 2, [Plain, key]));
            Assert.All(
                FunctionTable.All.Where(static one => one.Row().IsWrite && one.Row().Access.HasFlag(KeyAccess.Write) && !one.IsOnSpace()),
                function => AssertRefused(CollectionWorld.Call(function, keys: 1, [key, Plain, Plain, Plain])));
        }

        Assert.Equal(before, State.Revision);
    }

    [Theory]
    [InlineData(CommandKind.Finish, TransactionFlags.Commits)]
    [InlineData(CommandKind.Decide, TransactionFlags.HomePrepared)]
    public void A_write_that_a_prepare_has_refused_is_left_out_of_the_commit(CommandKind kind, TransactionFlags flags)
    {
        Apply(Command.Level(OldLevels.GuardedCommits));

        PrepareAndCommit(State, kind, flags, Key, Unused, Bytes("new"));

        Assert.False(State.TryGet(default, Key, out _));
        Assert.False(State.TryGet(default, Unused, out _));
        Assert.True(State.TryGet(default, "new"u8, out _));
    }

    [Fact]
    public void A_commit_at_an_earlier_level_still_applies_the_write_that_its_prepare_has_refused()
    {
        using var old = new SpaceKeyspace(level: OldLevels.GuardedCommits - 1);

        PrepareAndCommit(old.State, CommandKind.Finish, TransactionFlags.Commits, Unused);

        Assert.True(old.State.TryGet(default, Unused, out _));
    }

    [Fact]
    public void Every_read_gives_for_a_space_what_it_gives_for_an_absent_key()
    {
        string Query(Function function, byte[] key, int arguments)
        {
            Command call = CollectionWorld.Call(function, keys: 1, [key, .. Enumerable.Repeat(Bytes("1"), arguments)]);
            ApplyStatus status = State.Calls.Query(call.Value, [0, 0], out ReadOnlySpan<byte> result);
            return status == ApplyStatus.Applied ? Convert.ToHexString(result) : status.ToString();
        }

        foreach (Function function in FunctionTable.All.Where(static one => !one.Row().IsWrite && !one.IsOnSpace()))
        {
            Assert.All(Enumerable.Range(0, 4), count => Assert.Equal(Query(function, Unused, count), Query(function, Key, count)));
        }

        Assert.False(State.TryGet(default, Key, out _));
        Assert.Equal(ApplyStatus.NotFound, Apply(Command.Measure(default, Key)));
        Assert.Equal(ApplyStatus.NotFound, Apply(Command.Copy(default, Key, default, Plain)));
    }

    [Fact]
    public void Listings_and_counts_leave_out_a_space_also_in_a_cut_that_kept_it()
    {
        var cut = new TransactionId(1, 1);
        State.Cuts.Begin(cut);
        _space.Run(SpaceCalls.Grant(Name, 7, 60));
        _space.Run(SpaceCalls.Revoke(Name, 7));
        var seen = new KeyList([]);
        State.Cuts.List(cut, new ListQuery { KeysOnly = true }, ref seen, out _);
        State.Cuts.Scan(cut, ScanCursor.Zero, ScanCursor.End, count: 100, ref seen, out _);

        Assert.Equal((6, 3), (seen.Keys.Count, State.Cuts.Count(cut, out _)));
        Assert.Equal((3, 3, 3), (State.ListAll().Count, State.ScanAll(1).Count, State.Count));
        Assert.Equal((2, 3), (State.CountIn(0), State.CountRange([], afterStart: false, default, long.MaxValue).Keys));
    }

    [Fact]
    public void Flushes_and_clears_delete_only_the_other_keys()
    {
        Apply(Command.Flush(0));
        Assert.Equal(1, State.Count);
        Apply(Command.Flush());
        Assert.Equal(0, State.Count);
        State.Put(default, [0xFF, 0xFF], "1"u8);
        Apply(Command.Clear([], [], limit: 10));
        Assert.Equal(0, State.Count);
    }

    [Fact]
    public void A_flush_of_all_databases_beside_a_space_locks_them_all_and_continues_in_later_entries()
    {
        Apply(Command.Level(OldLevels.PendingFlushes));
        for (int i = 0; i < 1500; i++)
        {
            State.Put(default, KeyDatabase.KeyOf(i % KeyDatabase.Count, BitConverter.GetBytes(i)), "v"u8);
        }

        long keys = State.Count;
        Apply(Command.Flush());
        Assert.Equal((keys - 1024, false), (State.Count, State.IsReadable("any"u8)));

        Apply(Command.Advance(stampMs: 0, limit: 300));
        Apply(Command.Advance(stampMs: 0, limit: 300));
        Assert.Equal((0, true), (State.Count, State.IsReadable("any"u8)));
    }

    [Fact]
    public void Eviction_neither_chooses_nor_removes_a_space()
    {
        var random = new SeededRandom(1);
        var victims = new ArrayBufferWriter<byte>();
        Revision revision = State.FindSpace(default, Key).Revision;
        for (int i = 0; i < 100; i++)
        {
            bool isFound = State.Eviction.TrySample(EvictionPolicy.AllKeysRandom, random, out EvictionCandidate found);
            Assert.False(isFound && found.Revision == revision);
        }

        Victims.Write(State.FindSpace(default, Key), victims);
        Apply(Command.Evict(victims.WrittenSpan));
    }

    [Fact]
    public void A_key_from_before_the_prefix_was_reserved_can_be_read_renamed_and_deleted()
    {
        using var old = new SpaceKeyspace(level: FeatureLevels.Spaces - 1);
        Assert.Equal(ApplyStatus.Applied, old.State.Put(default, Key, "1"u8));
        Assert.Equal(ApplyStatus.Applied, old.State.Put(default, Unused, "1"u8));
        ApplyResult result = default;
        old.State.Apply(Command.Level(FeatureLevels.Spaces), ref result);

        Assert.Equal(2, old.State.ListAll().Count);
        Assert.Equal(ApplyStatus.InvalidArgument, old.State.Put(default, Key, "2"u8));
        Assert.Equal(ApplyStatus.WrongType, old.StatusOf(Txn(Put("a"))));
        Assert.Equal(ApplyStatus.Applied, old.State.Delete(default, Key));
        old.State.Apply(Command.Rename(default, Unused, default, Plain), ref result);
        Assert.True(old.State.TryGet(default, Plain, out _));
        old.Run(Txn(Put("a")));
    }

    private static void PrepareAndCommit(KeyspaceState state, CommandKind kind, TransactionFlags flags, params byte[][] keys)
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        foreach (byte[] key in keys)
        {
            batch.Add(Command.Put(default, key, "1"u8));
        }

        var puts = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(batch.ToCommand(), puts);
        Step(CommandKind.Prepare, TransactionFlags.None, puts.WrittenSpan);
        Step(kind, flags, default);

        void Step(CommandKind step, TransactionFlags stepFlags, ReadOnlySpan<byte> operations)
        {
            var body = new ArrayBufferWriter<byte>();
            new TransactionBody { Id = new TransactionId(1, 1), EndMs = state.TimeMs + 10_000, Flags = stepFlags, Operations = operations }
                .Write(body);
            ApplyResult result = default;
            state.Apply(Command.Step(step, body.WrittenSpan), ref result);
            Assert.Equal(ApplyStatus.Applied, result.Status);
        }
    }

    private ApplyStatus Apply(in Command command)
    {
        ApplyResult result = default;
        State.Apply(command, ref result);
        return result.Status;
    }

    private void AssertRefused(in Command command)
    {
        ApplyResult result = default;
        State.Apply(command, ref result);
        Assert.Equal(ApplyStatus.InvalidArgument, result.Status);
        Assert.Equal(StoredErrors.ReservedKey, result.Payload);
    }

    private readonly record struct KeyList(List<byte[]> Keys) : IPairVisitor
    {
        public void Visit(PairView pair) => Keys.Add(pair.Key.ToArray());
    }
}
