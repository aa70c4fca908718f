using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>The limits that level 18 raises.</summary>
public sealed class CallLimitTests : IDisposable
{
    private const string NeedsMemory = "the command needs too much working memory";

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;
    private int _slices;

    public CallLimitTests()
    {
        _keyspace = new KeyspaceState(_arena, Collect.NoHistory with { SliceSteps = 50_000 });
        Apply(Command.Level(OldLevels.LargerCalls - 1));
    }

    public void Dispose()
    {
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void Many_elements_are_sorted_in_slices_also_in_a_batch()
    {
        foreach (int[] part in Enumerable.Range(0, SortedElements.MaxCount + 1).Chunk(50_000))
        {
            Apply(Call(Function.RPush, 1, ["l", .. part.Cast<object>()]));
        }

        Command store = Call(Function.SortStore, 2, "l", "d", "DESC", "LIMIT", 0, 1);
        Assert.Equal(SortedElements.TooMany, Apply(store));
        Apply(Command.Level(OldLevels.LargerCalls));

        Command page = Call(Function.Sort, 1, "l", "BY", "nosort", "LIMIT", 199_999, 5);
        Assert.Equal("199999 200000", Apply(page));

        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Call(Function.RPush, 1, "other", -1));
        batch.Add(store);
        Assert.Equal("", Apply(batch.ToCommand()));
        Assert.InRange(_slices, 100, 1_000);
        Assert.Equal("200000", Apply(Call(Function.LIndex, 1, "d", 0)));
    }

    [Fact]
    public void A_small_replica_limits_the_memory_of_a_sort()
    {
        Apply(Command.Level(OldLevels.LargerCalls));
        Apply(Call(Function.RPush, 1, ["l", .. Enumerable.Repeat<object>(new byte[1 << 20], 9)]));
        Command store = Call(Function.SortStore, 2, "l", "d", "ALPHA", "LIMIT", 0, 1);

        Assert.Equal(NeedsMemory, Apply(store with { ResultLimit = 4 << 20 }));
        Assert.Equal("1", Apply(store with { ResultLimit = 5 << 20 }));
    }

    [Fact]
    public void Strings_are_compared_up_to_the_limit_of_Redis_if_the_memory_allows_it()
    {
        Apply(Command.Put(default, "a"u8, new byte[8 << 10]));
        Apply(Command.Put(default, "b"u8, new byte[16 << 10]));
        Command compare = Call(Function.Lcs, 2, "a", "b", "LEN");
        Assert.StartsWith("the strings are too long", Apply(compare), StringComparison.Ordinal);

        Apply(Command.Level(OldLevels.LargerCalls));
        Assert.Equal("8192", Apply(compare));
        Assert.Equal(NeedsMemory, Apply(compare with { ResultLimit = 4 << 20 }));
        Assert.StartsWith("the strings are too long", Apply(Call(Function.Lcs, 2, "b", "b")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(OldLevels.LargerCalls - 1, 10_000)]
    [InlineData(OldLevels.LargerCalls, 10_100)]
    public void A_backlog_is_delivered_and_claimed_in_slices(uint level, int entries)
    {
        Apply(Command.Level(level));
        for (int id = 1; id <= 10_100; id++)
        {
            Apply(Call(Function.XAdd, 1, "s", id, "a", "b"));
        }

        Apply(Call(Function.XGroupCreate, 1, "s", "g", 0));
        Command claim = Call(Function.XAutoClaim, 1, "s", "g", "other", 0, 0, "COUNT", 1_000_000, "JUSTID");

        Assert.EndsWith($" {entries}-0 a b", Apply(Call(Function.XReadGroup, 1, "s", "g", "c", 0, "\0", ">")), StringComparison.Ordinal);
        Assert.InRange(_slices, 10, 100);
        Assert.EndsWith($" {entries}-0", Apply(claim), StringComparison.Ordinal);
        Assert.InRange(_slices, 10, 100);
        if (level == OldLevels.LargerCalls)
        {
            Assert.Contains("buffer limit of 100000 bytes", Apply(claim with { ResultLimit = 100_000 }), StringComparison.Ordinal);
        }
    }

    // Returns the error, or the strings and integers of the result.
    private string Apply(in Command command)
    {
        byte[] stored = Stored(command);
        _slices = 0;
        for (bool isRunning = _keyspace.Lookahead.Begin(stored); isRunning; _slices++)
        {
            isRunning = !_keyspace.Lookahead.Step();
        }

        ApplyResult result = default;
        _keyspace.Apply(stored, ref result, new ArrayBufferWriter<byte>());
        if (result.Status != ApplyStatus.Applied)
        {
            return Encoding.ASCII.GetString(result.Payload);
        }

        List<string> words = [];
        for (var reader = new ResultReader(result.Payload); reader.TryRead(out ResultNode node);)
        {
            if (node.Kind is ResultKind.Bytes or ResultKind.Integer)
            {
                words.Add(node.Kind == ResultKind.Bytes ? Encoding.ASCII.GetString(node.Bytes) : $"{node.Number}");
            }
        }

        return string.Join(' ', words);
    }
}
