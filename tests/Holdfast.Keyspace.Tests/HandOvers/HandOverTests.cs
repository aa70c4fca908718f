using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using Holdfast.Search;
using Outcome = Holdfast.Keyspace.Tests.Support.Outcome;

namespace Holdfast.Keyspace.Tests.HandOvers;

public sealed class HandOverTests : IDisposable
{
    private const ulong NowMs = 1_000_000;
    private static readonly Slot Slot = new(10);
    private static readonly SlotRange OneSlot = new(Slot, Slot);
    private static readonly TransactionId Cut = new(1, 2);

    private readonly PartitionPair _pair = new();

    public void Dispose() => _pair.Dispose();

    [Theory]
    [InlineData(2_500, 5_000, 2, 2_052)]
    [InlineData(0, 5_000, 1, 1_026)]
    [InlineData(10_000, 5_000, 6, 4_104)]
    [InlineData(10_000, 1_000, 0, 1_026)]
    [InlineData(10_000, 0, 0, 0)]
    public void A_source_gives_the_slots_that_fit(long goalBytes, long maxBytes, long slots, ulong bytes)
    {
        for (byte key = 10; key < 14; key++)
        {
            _pair.Apply(Command.Put(new Slot(key), [key], new byte[1_000]));
        }

        Outcome given = _pair.Move(SlotRange.Of(10, 6), goalBytes, maxBytes);

        Assert.Equal((slots, bytes), (given.Number, given.Revision));
        Assert.Equal((4 - Math.Min(slots, 4), Math.Min(slots, 4)), (_pair[0].Count, _pair[1].Count));
        Assert.Equal((1U, slots > 0 ? 1U : 0), (_pair[0].SlotVersion, _pair[1].SlotVersion));
    }

    [Fact]
    public void The_largest_slots_are_known_without_a_scan()
    {
        for (ushort slot = 0; slot < 40; slot++)
        {
            _pair.Apply(Command.Put(new Slot((ushort)(slot * 100)), [(byte)slot], new byte[70_000 + (slot * 7 % 40)]));
        }

        IEnumerable<int> largest = Enumerable.Range(0, 40).OrderByDescending(static slot => slot * 7 % 40).Take(32);
        Assert.Equal(largest.Select(static slot => slot * 100), _pair[0].FindLargestSlots().Select(static size => (int)size.Slot.Value));

        _pair.ApplyToBoth(Command.Flush());
        Assert.Empty(_pair[0].FindLargestSlots());
    }

    [Fact]
    public void The_size_of_a_slot_follows_its_changes_and_is_what_a_give_measures()
    {
        for (int i = 0; i < 200; i++)
        {
            _pair.Apply(0, LongCalls.BulkScript.Call(Function.RPush, 1, "queue", new byte[1_000]));
        }

        _pair.Apply(0, LongCalls.BulkScript.Call(Function.LTrim, 1, "queue", 0, 99));
        Slot slot = Assert.Single(_pair[0].FindLargestSlots()).Slot;
        _pair.Apply(0, Command.Put(slot, "text"u8, new byte[5_000]));
        _pair.Apply(0, Command.Append(slot, "text"u8, new byte[5_000]));
        _pair.Apply(0, Command.Put(slot, "gone"u8, new byte[50_000]));
        _pair.Apply(0, Command.Delete(slot, "gone"u8));
        long bytes = Assert.Single(_pair[0].FindLargestSlots()).Bytes;
        Assert.InRange(bytes, 110_000, 115_000);

        Assert.Equal((ulong)bytes, _pair.Move(new SlotRange(slot, slot)).Revision);
        Assert.Empty(_pair[0].FindLargestSlots());
        Assert.Equal([(slot, bytes)], _pair[1].FindLargestSlots());
    }

    [Fact]
    public void The_first_give_decides_and_its_parcel_stays_until_it_is_dropped()
    {
        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8));
        byte[] layout = _pair.Announce(OneSlot).ToBytes();
        Outcome first = _pair.Apply(0, Command.GiveSlots(layout, 1_000, 1_000)) with { Changed = false };
        _pair.Reload(0);

        Assert.Equal(first, _pair.Apply(0, Command.GiveSlots(layout, 0, 0)));
        _pair.Apply(0, Command.DropParcel(2));
        Assert.Equal(first, _pair.Apply(0, Command.GiveSlots(layout, 1_000, 1_000)));
        _pair.Apply(0, Command.DropParcel(1));
        Assert.Equal(first with { OldValue = "" }, _pair.Apply(0, Command.GiveSlots(layout, 1_000, 1_000)));
    }

    [Fact]
    public void A_give_for_another_version_is_refused()
    {
        SlotLayout later = _pair.Announce(OneSlot).AfterMove(0).WithMove(OneSlot, new PartitionId(1));

        Assert.Equal(ApplyStatus.InvalidArgument, _pair.Apply(0, Command.GiveSlots(later.ToBytes(), 1_000, 1_000)).Status);
        Assert.Null(_pair[0].Slots);
    }

    [Fact]
    public void A_damaged_parcel_is_no_command()
    {
        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8));
        byte[] take = Outcome.Encode(Command.TakeSlots(Convert.FromHexString(_pair.Move(OneSlot).OldValue)));
        for (int i = 4; i < take.Length; i++)
        {
            Assert.False(CommandCodec.TryDecode(take.AsSpan(0, i), out _, out _));
            take[i] ^= 1;
            Assert.False(CommandCodec.TryDecode(take, out _, out _));
            take[i] ^= 1;
        }
    }

    [Fact]
    public void The_stored_forms_never_change()
    {
        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8) with { StampMs = NowMs, Origin = CommandOrigin.OfToken("t"u8, 7, Slot) });
        List<string> steps = [];
        _pair.Move(OneSlot, afterStep: (_, step) => steps.Add(Convert.ToHexString(step)));
        steps.Add(Convert.ToHexString(_pair[1].Sessions.Find(SessionKey.Slots).Value));

        string[] expected =
        [
            "011F0000000010000000000000001000000000000102000080400080400101000000000001000A000A00",
            "01200000011300000040420F00000000000200000000000000020000000000000000000001010016000000010200008040008040010100000000"
                + "0001000A000A0000000000010A00010001000000010000000000000000000000000000006B76070A0002000C0000000100000000000000605419"
                + "000000000002740700000000000000001E0101FF01000000000000004A1D4DF9",
            "0121000001000000",
            "01000000080000000000000000000003000000000000000A000A000020FF3F",
        ];
        Assert.Equal(expected, steps);
    }

    [Fact]
    public void Both_histories_get_a_marker_that_passes_filters_and_skips_revisions()
    {
        _pair.Apply(1, Command.Put(new Slot(9_000), "early"u8, "v"u8));
        _pair.Apply(0, Command.Skip(new Revision(100)));
        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8));
        _pair.Move(OneSlot);
        using KeyspaceState target = Collect.Load(_pair.Arena, _pair[1].SnapshotAll());

        byte[] value = new SlotMarker(new SlotMove(1, new(0), new(1), OneSlot), new Revision(102)).ToBytes();
        var marker = new Told(ChangeKind.Slots, Revision: 103, Deadline: 0, Key: [], value);
        Assert.Equal([marker with { Revision = 102 }], _pair[0].ChangesAfter(100, "other"u8.ToArray()));
        Assert.Equal([new Told(ChangeKind.Put, 1, 0, [.. "early"u8], [.. "v"u8]), marker], target.ChangesAfter(0));
        Assert.Equal([marker], target.ChangesAfter(50));
        Assert.Equal([marker], target.ChangesAfter(102));
    }

    [Fact]
    public void A_key_that_has_arrived_counts_as_changed_although_its_revision_is_low()
    {
        _pair.Apply(1, Command.Skip(new Revision(100)));
        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8));
        _pair.Move(OneSlot);
        var read = new StoredBatch(BatchMode.Atomic);
        read.Add(Command.Get(Slot, "k"u8));

        Assert.True(BatchReader.HasChanged(_pair[1], read.ToCommand(), new Revision(100)));
        Assert.False(BatchReader.HasChanged(_pair[1], read.ToCommand(), _pair[1].Revision));
    }

    [Fact]
    public void An_absence_mark_moves_with_its_slot_and_stays_lost_when_the_slot_returns()
    {
        Revision mark = Mark();
        _pair.Move(OneSlot);
        Assert.Equal((Revision.None, mark), (_pair[0].Marks.Of("k"u8), _pair[1].Marks.Of("k"u8)));

        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8));
        _pair.Apply(Command.Delete(Slot, "k"u8));
        _pair.Move(OneSlot);

        Assert.True(_pair[0].Marks.HasLost("k"u8, mark));
    }

    [Fact]
    public void A_target_never_reuses_the_number_of_a_lost_mark()
    {
        _pair.Apply(Command.MarkAbsent(new Slot(11), "other"u8) with { StampMs = NowMs });
        _pair.Apply(Command.MarkAbsent(new Slot(11), "another"u8) with { StampMs = NowMs });
        Revision lost = Mark();
        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8));
        _pair.Apply(Command.Delete(Slot, "k"u8));
        _pair.Move(OneSlot);

        Assert.True(Mark() > lost);
    }

    [Fact]
    public void A_cut_keeps_the_keys_that_leave_and_hides_those_that_arrive()
    {
        _pair.Apply(1, Command.Skip(new Revision(100)));
        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8));
        _pair[0].Cuts.Begin(Cut);
        _pair[1].Cuts.Begin(Cut);
        _pair.Move(OneSlot);
        Assert.Equal((1, 0), (CountCut(0), CountCut(1)));

        _pair.Apply(Command.Put(Slot, "k"u8, "w"u8));
        Assert.Equal((1, 0), (CountCut(0), CountCut(1)));

        _pair.Move(OneSlot);
        var pairs = new Collector();
        Assert.Equal(CutLoss.TooMuchChanged, _pair[0].Cuts.List(Cut, new ListQuery(), ref pairs, out _));
    }

    [Fact]
    public void An_unfinished_flush_delays_a_take_but_not_a_cancellation()
    {
        _pair.Apply(Command.Put(Slot, "k"u8, "v"u8));
        _pair.Apply(Command.Put(new Slot(9_000), [0xFF, .. "db1:k"u8], "v"u8));
        for (int i = 0; i <= BulkDeleter.MaxFlushedAtOnce; i++)
        {
            _pair.Apply(Command.Put(new Slot(9_000), [(byte)'k', .. BitConverter.GetBytes(i)], "v"u8));
        }

        _pair.Apply(1, Command.Flush(database: 0));
        Assert.Equal(0, _pair.Move(SlotRange.Of(9_000, 1), maxBytes: 0).Number);
        byte[] parcel = Convert.FromHexString(_pair.Apply(0, Command.GiveSlots(_pair.Announce(OneSlot).ToBytes(), 1_000, 1_000)).OldValue);
        Assert.Equal(ApplyStatus.Busy, _pair.Apply(1, Command.TakeSlots(parcel)).Status);

        _pair.Apply(1, Command.Advance(NowMs, 1_000));
        Assert.Equal(ApplyStatus.Applied, _pair.Apply(1, Command.TakeSlots(parcel)).Status);
        Assert.True(_pair[1].TryGet(Slot, "k"u8, out _));
    }

    [Fact]
    public void An_idle_target_adopts_the_time_the_value_limit_and_the_catalog()
    {
        using var pair = new PartitionPair(new SlotLayout(1).WithPartitions(2));
        byte[] catalog = IndexCatalog.Of([new CatalogEntry([.. "index"u8], [[.. "SCHEMA"u8], [.. "f"u8], [.. "TAG"u8]], [])]).Encoded;
        pair.Apply(0, Collections.CollectionWorld.Call(Function.SetIndexes, keys: 1, [[1], [], catalog]) with { StampMs = NowMs });
        pair.Apply(0, Command.ValueLimit(100 << 20));
        pair.Move(OneSlot);

        Assert.Equal((NowMs, 100 << 20), (pair[1].TimeMs, pair[1].MaxValueBytes));
        Assert.Equal(catalog, pair[1].Indexes.Catalog.Encoded);
    }

    [Fact]
    public void Limits_follow_the_slots_but_that_for_stored_results_never_falls()
    {
        _pair.Move(SlotRange.Of(0, 8_192));
        Assert.Equal((16, 16), (_pair[1].LimitShares, _pair[1].Sessions.Rules.LimitShares));

        _pair.Move(SlotRange.Of(0, 14_000));
        using KeyspaceState loaded = Collect.Load(_pair.Arena, _pair[1].SnapshotAll());
        Assert.Equal((2, 16), (loaded.LimitShares, loaded.Sessions.Rules.LimitShares));
    }

    [Fact]
    public void The_memory_of_a_given_collection_counts_as_free_immediately_although_a_snapshot_holds_it()
    {
        byte[][] elements = [.. Enumerable.Range(0, 1_000).Select(static _ => new byte[100])];
        _pair.Apply(Collections.CollectionWorld.Call(Function.RPush, keys: 1, [[1], .. elements]));
        using SnapshotWalk walk = _pair[0].BeginSnapshot();
        long before = _pair[0].UsedBytes;

        _pair.Move(SlotRange.Of(0, 1));

        Assert.InRange(_pair[0].UsedBytes, 0, before - 100_000);
    }

    private Revision Mark() => new(_pair.Apply(Command.MarkAbsent(Slot, "k"u8) with { StampMs = NowMs }).Revision);

    private int CountCut(int partition)
    {
        (var listed, var scanned) = (new Collector(), new Collector());
        Assert.Null(_pair[partition].Cuts.List(Cut, new ListQuery(), ref listed, out _));
        Assert.Null(_pair[partition].Cuts.Scan(Cut, ScanCursor.Zero, ScanCursor.End, 100, ref scanned, out _));
        Assert.Equal(listed.Pairs.Count, scanned.Pairs.Count);
        return listed.Pairs.Count;
    }
}
