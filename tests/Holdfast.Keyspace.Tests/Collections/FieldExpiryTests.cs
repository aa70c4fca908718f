using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Collections;

public sealed class FieldExpiryTests
{
    [Fact]
    public void Expired_fields_are_hidden_at_once_and_removed_in_bounded_steps()
    {
        using var keyspace = new HashKeyspace();
        keyspace.Call(Function.HSet, "h lasting 1");
        keyspace.Call(Function.HSetEx, $"h PXAT 100 FIELDS 20000 {Fields(20_000, " v")}");
        Assert.Equal(100UL, keyspace.State.NextDeadlineMs);
        keyspace.Advance(100);
        long steps = keyspace.State.Steps;
        Assert.Equal(("1", "nil"), (keyspace.Call(Function.HLen, "h"), keyspace.Call(Function.HGet, "h f7")));
        Assert.InRange(keyspace.State.Steps - steps, 0, 100);

        int advances = 0;
        for (; keyspace.State.NextDeadlineMs != 0; advances++)
        {
            keyspace.Advance(100, limit: 1000);
        }

        Assert.Equal((20, "lasting 1"), (advances, keyspace.Call(Function.HGetAll, "h")));
    }

    [Fact]
    public void A_hash_whose_fields_have_all_expired_is_absent_and_is_removed_in_one_step()
    {
        using var keyspace = new HashKeyspace();
        keyspace.Call(Function.HSetEx, $"h PXAT 100 FIELDS 5000 {Fields(5000, " v")}");
        keyspace.Advance(100);
        Assert.False(keyspace.State.TryGet(default, "h"u8, out _));
        keyspace.Advance(100, limit: 10);
        Assert.Equal((0, 0UL), (keyspace.State.Count, keyspace.State.NextDeadlineMs));
    }

    [Fact]
    public void Hashes_with_deadlines_and_expired_fields_are_counted()
    {
        using var keyspace = new HashKeyspace();
        foreach (string key in (string[])["swept", "emptied", "overwritten", "recreated", "persisted"])
        {
            keyspace.Call(Function.HSetEx, $"{key} PXAT 100 FIELDS 2 a 1 b 1");
        }

        keyspace.Call(Function.HSet, "swept lasting 1");
        keyspace.Call(Function.HSet, "overwritten lasting 1");
        keyspace.Call(Function.HPersist, "persisted FIELDS 2 a b");
        keyspace.Reload();
        Assert.Equal(4, keyspace.State.Databases[0].ExpiringHashes);

        keyspace.Advance(100);
        keyspace.Call(Function.HSet, "overwritten a 2 b 2");
        keyspace.Call(Function.HSet, "recreated c 1");
        keyspace.Call(Function.HPExpireAt, "persisted 50 FIELDS 1 a");
        Assert.Equal((2, new ExpiryTally(0, 0, 5, 0)), (keyspace.State.Databases[0].ExpiringHashes, keyspace.State.Expired.Tally));

        keyspace.Advance(100, limit: 100);
        Assert.Equal((0, new ExpiryTally(0, 0, 9, 4)), (keyspace.State.Databases[0].ExpiringHashes, keyspace.State.Expired.Tally));
    }

    [Fact]
    public void A_hash_whose_fields_keep_expiring_changes_only_ten_times_a_second()
    {
        using var keyspace = new HashKeyspace();
        for (int i = 1; i <= 2000; i++)
        {
            keyspace.Call(Function.HSetEx, $"h PXAT {i} FIELDS 1 f{i} v");
        }

        Revision before = keyspace.State.Revision;
        for (ulong nowMs = 10; nowMs <= 1000; nowMs += 10)
        {
            keyspace.Advance(nowMs, limit: 1000);
            Assert.Equal($"{2000 - nowMs}", keyspace.Call(Function.HLen, "h"));
        }

        Assert.Equal((10, 1001UL), (keyspace.ChangesAfter(before).Count, keyspace.State.NextDeadlineMs));
    }

    [Theory]
    [InlineData(FeatureLevels.ListedExpiredFields, 1_000, true, false)]
    [InlineData(FeatureLevels.ListedExpiredFields, 40_000, false, true)]
    [InlineData(FeatureLevels.ListedExpiredFields - 1, 1_000, false, false)]
    public void An_expired_hash_lists_its_fields_or_marks_the_list_as_incomplete(uint level, int fields, bool isListed, bool isMarked)
    {
        using var keyspace = new HashKeyspace(level);
        keyspace.Call(Function.HSetEx, $"h PXAT 100 FIELDS {fields} {Fields(fields, " v")}");
        Revision before = keyspace.State.Revision;
        keyspace.Advance(100, limit: 10);
        keyspace.Reload();

        List<(ChangeKind Kind, byte[] Key, byte[] Log)> changes = keyspace.ChangesAfter(before, withEvents: true);
        Assert.Equal(isListed, Steps(changes[0].Log).Split(", ").Length == fields);
        Assert.Equal(isMarked, changes[1].Log is [0, 0, (byte)KeyType.Hash, (byte)EditStep.Untold]);
        Assert.Equal(ChangeKind.Delete, changes[^1].Kind);
    }

    [Fact]
    public void The_history_tells_deadlines_persists_and_expiries_apart()
    {
        using var keyspace = new HashKeyspace();
        keyspace.Call(Function.HSetEx, "h PXAT 100 FIELDS 2 a 1 b 2");
        keyspace.Call(Function.HIncrBy, "h a 1");
        keyspace.Call(Function.HPersist, "h FIELDS 1 b");
        keyspace.Call(Function.HPExpireAt, "h 200 FIELDS 1 b");
        keyspace.Advance(100, limit: 10);
        keyspace.Advance(200, limit: 10);
        List<(ChangeKind Kind, byte[] Key, byte[] Log)> changes = keyspace.ChangesAfter(Revision.None);
        Assert.Equal(ChangeKind.Delete, changes[^1].Kind);
        Assert.Equal(
            ["Put a, Put a 100, Put b, Put b 100", "Put a, Kept a 100", "Persist b", "Changed b 200", "Expire a", "Expire b"],
            changes[..^1].Select(change => Steps(change.Log)));
        Assert.Equal(["Put a, Put b", "Put a", "", "", "Take a", "Take b"], changes[..^1].Select(change => OlderSteps(change.Log)));
    }

    [Fact]
    public void A_renamed_hash_and_its_copy_expire_separately()
    {
        using var keyspace = new HashKeyspace();
        keyspace.Call(Function.HSetEx, "h PXAT 100 FIELDS 2 a 1 b 2");
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Copy(default, "h"u8, default, "copy"u8));
        batch.Add(Command.Rename(default, "h"u8, default, "renamed"u8));
        keyspace.Apply(batch.ToCommand());
        keyspace.Call(Function.HPersist, "copy FIELDS 1 b");
        keyspace.Advance(100, limit: 10);
        Assert.Equal((1, "b 2"), (keyspace.State.Count, keyspace.Call(Function.HGetAll, "copy")));
    }

    [Fact]
    public void An_older_feature_level_refuses_edits_with_deadlines()
    {
        using var source = new HashKeyspace();
        using var older = new HashKeyspace(OldLevels.FieldExpiry - 1);
        source.Call(Function.HSetEx, "h PXAT 100 FIELDS 1 a 1");
        Assert.Equal(ApplyStatus.InvalidArgument, older.Edit("h"u8.ToArray(), source.Describe("h")!));
    }

    [Theory]
    [InlineData(FeatureLevels.LongerOrderedHashes - 1, 128)]
    [InlineData(FeatureLevels.LongerOrderedHashes, 512)]
    public void A_compact_hash_of_long_fields_keeps_its_order_with_deadlines_in_snapshots_and_in_copies(uint level, int count)
    {
        using var keyspace = new HashKeyspace(level);
        string[] fields = [.. Enumerable.Range(0, count).Select(i => $"{i * 37 % 521}".PadLeft(64, 'f'))];
        string pairs = string.Join(' ', fields.Select(field => $"{field} {field}"));
        keyspace.Call(Function.HSet, $"h {pairs}");
        keyspace.Call(Function.HPExpireAt, $"h 100 FIELDS {count} {string.Join(' ', fields)}");
        keyspace.Reload();
        keyspace.Edit("copy"u8.ToArray(), keyspace.Describe("h")!);
        Assert.Equal(($"0 {pairs}", pairs), (keyspace.Call(Function.HScan, "h 0"), keyspace.Call(Function.HGetAll, "copy")));

        keyspace.Call(Function.HSet, "h one more");
        Assert.All(fields, field => Assert.Equal(field, keyspace.Call(Function.HGet, $"h {field}")));
        Assert.NotEqual("0", keyspace.Call(Function.HScan, "h 0").Split(' ')[0]);
    }

    [Fact]
    public void A_hash_from_an_older_feature_level_keeps_its_order_and_gets_new_fields_at_the_end()
    {
        using var keyspace = new HashKeyspace(OldLevels.FieldExpiry - 1);
        keyspace.Call(Function.HSet, $"h {Fields(100, " value")}");
        string before = keyspace.Call(Function.HKeys, "h");
        Assert.NotEqual(Fields(100, ""), before);
        keyspace.Apply(Command.Level(OldLevels.FieldExpiry));
        Assert.Equal("2", keyspace.Call(Function.HSet, "h x 1 f7 2 y 3"));
        Assert.Equal($"{before} x y", keyspace.Call(Function.HKeys, "h"));
    }

    [Theory]
    [InlineData(Function.SAdd, Function.SScan, "member-", 128, 1)]
    [InlineData(Function.SAdd, Function.SScan, "1000", 512, 1)]
    [InlineData(Function.ZAdd, Function.ZScan, "1 member-", 128, 2)]
    public void A_small_set_is_scanned_in_one_step(Function add, Function scan, string prefix, int count, int width)
    {
        using var keyspace = new HashKeyspace();
        keyspace.Call(add, $"s {string.Join(' ', Enumerable.Range(0, count).Select(i => $"{prefix}{i}"))}");
        string[] page = keyspace.Call(scan, "s 0").Split(' ');
        Assert.Equal(("0", count * width), (page[0], page.Length - 1));
        keyspace.Call(add, $"s {prefix}{count}");
        Assert.NotEqual("0", keyspace.Call(scan, "s 0").Split(' ')[0]);
    }

    private static string Fields(int count, string suffix) => string.Join(' ', Enumerable.Range(0, count).Select(i => $"f{i}{suffix}"));

    private static string OlderSteps(byte[] log)
    {
        var older = new ArrayBufferWriter<byte>();
        EditLog.WithoutFieldExpiry(log, older);
        return Steps(older.WrittenSpan);
    }

    private static string Steps(ReadOnlySpan<byte> log)
    {
        List<string> steps = [];
        for (var reader = new EditReader(log); reader.TryRead(out EditItem item);)
        {
            string field = Encoding.ASCII.GetString(item.Name);
            steps.Add(item.Step == EditStep.Deadline ? $"{item.Cause} {field} {item.DeadlineMs}" : $"{item.Step} {field}");
        }

        return string.Join(", ", steps);
    }
}
