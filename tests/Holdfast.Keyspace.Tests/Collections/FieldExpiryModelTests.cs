using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Collections;

/// <summary>Compares a hash with a dictionary whose fields disappear at their deadlines, however late the keyspace removes them.</summary>
public sealed class FieldExpiryModelTests
{
    private readonly Dictionary<string, (long Value, long DeadlineMs)> _model = [];
    private long _nowMs = 1;

    [Theory]
    [InlineData(1, 3, 10)]
    [InlineData(2, 40, 100)]
    [InlineData(3, 220, 1500)]
    [InlineData(4, 1500, 800)]
    [Trait("Tier", "Extended")]
    public void Readers_and_replayed_changes_agree_with_the_model(ulong seed, int fields, int maxLifetimeMs)
    {
        var random = new SeededRandom(seed);
        using var keyspace = new HashKeyspace();
        for (int step = 1; step <= 6000; step++)
        {
            _nowMs += random.Next(2);
            keyspace.Advance((ulong)_nowMs, limit: random.Chance(0.05) ? 3U : 0);
            foreach (string expired in _model.Keys.Where(field => _model[field].DeadlineMs is > 0 and var due && due <= _nowMs).ToArray())
            {
                _model.Remove(expired);
            }

            Write(keyspace, random, $"f{random.Next(fields)}", _nowMs + random.Next(maxLifetimeMs));
            if (step % 25 == 0)
            {
                AssertEqualsModel(keyspace);
            }

            if (step % 500 == 0)
            {
                keyspace.Reload();
            }
        }

        // A restore replays changes long after they were made, while the keyspace removes what has expired.
        using var restored = new HashKeyspace();
        foreach ((ChangeKind kind, byte[] key, byte[] log) in keyspace.ChangesAfter(Revision.None))
        {
            restored.Advance((ulong)_nowMs, limit: random.Chance(0.5) ? 1000U : 0);
            _ = kind == ChangeKind.Edit ? restored.Edit(key, log) : restored.Apply(Command.Delete(default, key));
        }

        AssertEqualsModel(restored);
        keyspace.Apply(Command.Delete(default, "h"u8));
        keyspace.Advance((ulong)_nowMs, limit: 1000);
        while (keyspace.State.Reclaim(1 << 20))
        {
        }

        Assert.Equal((0, 0UL), (keyspace.State.UsedBytes, keyspace.State.NextDeadlineMs));
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> Pairs(IEnumerable<string> words) => words.Chunk(2).Select(pair => string.Join('=', pair));

    private void Write(HashKeyspace keyspace, SeededRandom random, string field, long deadlineMs)
    {
        bool exists = _model.TryGetValue(field, out (long Value, long DeadlineMs) old);
        string one = $"FIELDS 1 {field}";
        string value = exists ? Text(old.Value) : "nil";
        (long, long)? Until(long number) => deadlineMs > _nowMs ? (number, deadlineMs) : null;
        (long, long)? same = exists ? old : null;
        bool isLater = exists && old.DeadlineMs != 0 && deadlineMs > old.DeadlineMs;
        (Function Function, string Arguments, string Reply, (long, long)? Next) write = random.Next(12) switch
        {
            0 => (Function.HSet, $"{field} 5", exists ? "0" : "1", (5, 0)),
            1 => (Function.HSetNx, $"{field} 6", exists ? "0" : "1", same ?? (6, 0)),
            2 => (Function.HIncrBy, $"{field} 1", Text(old.Value + 1), (old.Value + 1, old.DeadlineMs)),
            3 => (Function.HDel, field, exists ? "1" : "0", null),
            4 => (Function.HPersist, one, !exists ? "-2" : old.DeadlineMs == 0 ? "-1" : "1", exists ? (old.Value, 0) : null),
            5 => (Function.HPExpireAt, $"{deadlineMs} GT {one}", !exists ? "-2" : isLater ? "1" : "0", isLater ? Until(old.Value) : same),
            6 => (Function.HGetEx, $"PXAT {deadlineMs} {one}", value, exists ? Until(old.Value) : null),
            7 => (Function.HSetEx, $"KEEPTTL {one} 7", "1", (7, old.DeadlineMs)),
            8 => (Function.HGetDel, one, value, null),
            _ => (Function.HSetEx, $"PX {deadlineMs - _nowMs} {one} 8", "1", Until(8)),
        };
        if (random.Chance(0.1))
        {
            var undone = new StoredBatch(BatchMode.Atomic);
            undone.Add(HashKeyspace.CallOf(write.Function, $"h {write.Arguments}"));
            undone.Add(HashKeyspace.CallOf(Function.HPersist, "h FIELDS 0 x"));
            Assert.NotEqual(ApplyStatus.Applied, keyspace.Apply(undone.ToCommand()));
            return;
        }

        Assert.Equal(write.Reply, keyspace.Call(write.Function, $"h {write.Arguments}"));
        _model.Remove(field);
        if (write.Next is { } next)
        {
            _model[field] = next;
        }
    }

    private void AssertEqualsModel(HashKeyspace keyspace)
    {
        string[] pairs = [.. _model.Select(field => $"{field.Key}={field.Value.Value}").Order()];
        Assert.Equal(pairs, Pairs(Words(keyspace.Call(Function.HGetAll, "h"))).Order());
        Assert.Equal(pairs, Pairs(Words(keyspace.Call(Function.HScan, "h 0 COUNT 9999")).Skip(1)).Order());
        Assert.Equal(pairs, Pairs(Words(keyspace.Call(Function.HRandField, "h seedseed 9999 WITHVALUES"))).Order());
        Assert.Equal(Text(pairs.Length), keyspace.Call(Function.HLen, "h"));
        Assert.Equal((pairs.Length > 0, pairs.Length), (keyspace.State.TryGet(default, "h"u8, out ValueView view), view.Elements));
        if (keyspace.Describe("h") is not { } description)
        {
            return;
        }

        using var copy = new HashKeyspace();
        copy.Edit("h"u8.ToArray(), description);
        Assert.Equal(keyspace.Call(Function.HGetAll, "h").Split(' ').Order(), copy.Call(Function.HGetAll, "h").Split(' ').Order());
        string all = $"h FIELDS {_model.Count} {string.Join(' ', _model.Keys)}";
        string deadlines = string.Join(' ', _model.Values.Select(field => field.DeadlineMs == 0 ? -1 : field.DeadlineMs));
        Assert.Equal((deadlines, deadlines), (keyspace.Call(Function.HPExpireTime, all), copy.Call(Function.HPExpireTime, all)));
    }
}
