using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.HandOvers;
using Holdfast.Primitives;
using Holdfast.Redis;
using static Holdfast.Keyspace.Tests.Collections.CollectionWorld;
using Outcome = Holdfast.Keyspace.Tests.Support.Outcome;

namespace Holdfast.Keyspace.Tests.Sites;

public sealed class SiteFenceTests : IDisposable
{
    private const uint Writer = 7;
    private static readonly Slot Slot = new(0);

    private readonly PartitionPair _pair = new(new SlotLayout(1).WithPartitions(2));
    private ulong _nowMs = 1_000_000;
    private ulong _sequence;

    public void Dispose() => _pair.Dispose();

    [Fact]
    public void A_fenced_partition_applies_only_the_writes_of_its_writer()
    {
        Fence(Writer);
        _pair.Reload(0);

        Assert.Equal(ApplyStatus.ReadOnly, Apply(Put("k")).Status);
        Assert.Equal(ApplyStatus.ReadOnly, Apply(Command.Flush()).Status);
        Assert.Equal(ApplyStatus.ReadOnly, Apply(Push("l")).Status);
        Assert.Equal(ApplyStatus.ReadOnly, Apply(BatchOf(Put("k"))).Status);
        Assert.Equal(ApplyStatus.ReadOnly, Apply(BatchOf(Put("k")) with { Writer = Writer - 1 }).Status);
        Assert.Equal(ApplyStatus.ReadOnly, Apply(Step(CommandKind.Prepare, BatchOf(Put("k")))).Status);
        Assert.Equal(0, _pair[0].Count);
        Assert.Equal(ApplyStatus.Applied, Apply(BatchOf(Command.Get(Slot, "k"u8))).Status);
        Assert.Equal(ApplyStatus.Applied, Apply(BatchOf(Put("k")) with { Writer = Writer }).Status);
        Assert.Equal(1, _pair[0].Count);
    }

    [Fact]
    public void After_a_takeover_clients_write_and_the_former_writer_is_refused()
    {
        Fence(Writer);
        CommandOrigin token = CommandOrigin.OfToken("token"u8, fingerprint: 1);
        Assert.Equal(ApplyStatus.ReadOnly, Apply(Put("k") with { Origin = token }).Status);
        Fence(writer: 0);

        Assert.Equal(ApplyStatus.ReadOnly, Apply(BatchOf(Put("late")) with { Writer = Writer }).Status);
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k") with { Origin = token }).Status);
    }

    [Fact]
    public void The_retry_of_a_write_from_before_the_fence_gets_its_result()
    {
        Command put = Put("k") with { Origin = CommandOrigin.OfSession(1, 1, 1) };
        Apply(put);
        Fence(Writer);

        Assert.Equal(ApplyStatus.Applied, Apply(put).Status);
    }

    [Fact]
    public void A_transaction_that_prepared_before_the_fence_finishes()
    {
        Apply(Step(CommandKind.Prepare, BatchOf(Put("k"))));
        Fence(Writer);
        Apply(Step(CommandKind.Finish, flags: TransactionFlags.Commits));

        Assert.Equal(1, _pair[0].Count);
    }

    [Fact]
    public void A_loading_partition_refuses_reads_through_the_log()
    {
        Fence(Writer, isLoading: true);

        Assert.True(_pair[0].IsLoading);
        Assert.Equal(ApplyStatus.Loading, Apply(BatchOf(Command.Get(Slot, "k"u8))).Status);
    }

    [Fact]
    public void Only_a_standby_changes_the_record_and_only_from_the_sequence_that_it_has_read()
    {
        Fence(Writer);
        Fence(writer: 0);

        Assert.Equal(ApplyStatus.InvalidArgument, Apply(BatchOf(SetSite(3, Writer))).Status);
        Assert.Equal(ApplyStatus.ConditionFailed, Apply(BatchOf(SetSite(2, Writer)) with { Writer = SiteRole.AnyWriter }).Status);
        Assert.False(_pair[0].IsFenced);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_renewal_that_arrives_after_the_deadline_finds_all_elements(bool isPrepared)
    {
        Apply(Push("l"));
        Apply(Command.Expire(Slot, "l"u8, Lifetime.At(_nowMs + 10)));
        Fence(Writer);
        _nowMs += 1_000;
        _pair.Apply(0, Command.Advance(_nowMs, 100));
        Assert.False(_pair[0].TryGet(Slot, "l"u8, out _));
        Assert.Equal(0UL, _pair[0].NextDeadlineMs);

        Command renewal = BatchOf(Call(Function.Edit, keys: 1, [[(byte)'l'], [(byte)KeyType.List], BitConverter.GetBytes(_nowMs + 500)]));
        Apply((isPrepared ? Step(CommandKind.Prepare, renewal) : renewal) with { Writer = Writer });
        _pair.Reload(0);
        Apply(Step(CommandKind.Finish, flags: TransactionFlags.Commits));

        Assert.True(_pair[0].TryGet(Slot, "l"u8, out ValueView list));
        Assert.Equal((1, _nowMs + 500), (list.Elements, list.DeadlineMs));
    }

    [Fact]
    public void Expired_keys_are_removed_after_a_takeover()
    {
        Apply(Command.Put(Slot, "k"u8, "v"u8, lifetime: Lifetime.After(10)));
        Fence(Writer);
        _pair.Apply(0, Command.Advance(_nowMs += 1_000, 100));
        Assert.Equal((1, 0), (_pair[0].Count, _pair[0].Eviction.CountEvictable(EvictionPolicy.AllKeysLru)));
        Fence(writer: 0);
        _pair.Apply(0, Command.Advance(_nowMs, 100));

        Assert.Equal(0, _pair[0].Count);
    }

    [Fact]
    public void Slots_take_the_newest_record_along_and_an_emptied_partition_has_no_fence()
    {
        Fence(Writer, isLoading: true);
        _pair.Move(SlotRange.Of(0, Slot.Count));
        _pair.Reload(1);
        Assert.Equal((false, false, true, true), (_pair[0].IsFenced, _pair[0].IsLoading, _pair[1].IsFenced, _pair[1].IsLoading));

        Fence(writer: 0);
        _pair.Move(SlotRange.Of(0, 1));
        Assert.Equal((false, false), (_pair[0].IsFenced, _pair[0].IsLoading));
    }

    [Fact]
    public void The_writer_of_a_command_and_the_record_have_a_fixed_encoding()
    {
        Command batch = BatchOf(Command.Get(Slot, "k"u8)) with { Writer = 0x0102_0304 };
        byte[] encoded = Outcome.Encode(batch);

        Assert.StartsWith("0109004004030201", Convert.ToHexString(encoded), StringComparison.Ordinal);
        Assert.True(CommandCodec.TryDecode(encoded, out Command decoded, out _));
        Assert.Equal(batch.Writer, decoded.Writer);
        Assert.Equal("020000000000000007000000017B7D", Convert.ToHexString(new SiteFence(2, 7, true, "{}"u8.ToArray()).Encode()));
    }

    private static Command Put(string key) => Command.Put(Slot, System.Text.Encoding.ASCII.GetBytes(key), "v"u8);

    private static Command Push(string key) => Call(Function.RPush, keys: 1, [System.Text.Encoding.ASCII.GetBytes(key), [1]]);

    private static Command BatchOf(scoped in Command operation)
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(operation);
        return batch.ToCommand();
    }

    private static Command SetSite(ulong sequence, uint writer, bool isLoading = false) => Call(
        Function.SetSite, keys: 1,
        [[1], [.. BitConverter.GetBytes(sequence - 1), 255, 255, 255, 255], new SiteFence(sequence, writer, isLoading, default).Encode()]);

    private Command Step(CommandKind kind, scoped Command batch = default, TransactionFlags flags = TransactionFlags.None)
    {
        var body = new ArrayBufferWriter<byte>();
        byte[] operations = batch.Kind == CommandKind.Batch ? Outcome.Encode(batch) : [];
        new TransactionBody { Id = new(1, 2), EndMs = _nowMs + 10_000, Flags = flags, Operations = operations }.Write(body);
        return Command.Step(kind, body.WrittenSpan);
    }

    private void Fence(uint writer, bool isLoading = false) => Assert.Equal(
        ApplyStatus.Applied, Apply(BatchOf(SetSite(++_sequence, writer, isLoading)) with { Writer = SiteRole.AnyWriter }).Status);

    private Outcome Apply(in Command command) => _pair.Apply(_pair.OwnerOf(Slot), command with { StampMs = _nowMs });
}
