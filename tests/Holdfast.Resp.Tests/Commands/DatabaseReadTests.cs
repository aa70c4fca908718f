using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Commands;

/// <summary>KEYS, DBSIZE and RANDOMKEY show one moment of a database, and take a snapshot only if they must.</summary>
public sealed class DatabaseReadTests : IDisposable
{
    private readonly FakeNode _node = new(partitions: 4);
    private readonly FakeConnection _client;
    private int _renames;

    public DatabaseReadTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("DBSIZE", @"^:1\r\n$", 0)]
    [InlineData("DBSIZE", @"^:1\r\n$", 3)]
    [InlineData("KEYS k*", @"^\*1\r\n", 0)]
    [InlineData("KEYS *", @"^\*1\r\n", 3)]
    [InlineData("RANDOMKEY", @"^\$\d\r\nk", 0)]
    public void A_key_that_is_renamed_all_the_time_is_seen_exactly_once(string command, string reply, int database)
    {
        _client.Send($"SELECT 5\r\nSET other 1\r\nSELECT {database}\r\nSET k0 1\r\nCLIENT TRACKING ON\r\n");
        BeforeEachRead(() => $"SELECT {database}\r\nRENAME k{_renames} k{++_renames}\r\n");

        for (int i = 0; i < 20; i++)
        {
            Assert.Matches(reply, _client.Send($"{command}\r\n"));
        }

        Assert.InRange(Sent(Operation.Cut), 1, 20);
        Assert.Equal(4 * Sent(Operation.Cut), Sent(Operation.EndCut));
    }

    [Theory]
    [InlineData("DBSIZE", "SET k0 2", ":2\r\n")]
    [InlineData("DBSIZE", "SELECT 1\r\nSET k0 2\r\nDEL k0", ":2\r\n")]
    [InlineData("KEYS k*", "DEL other\r\nSET other 2", "*1\r\n$2\r\nk0\r\n")]
    public void Writes_that_can_not_change_the_result_cause_no_snapshot(string command, string writes, string reply)
    {
        _client.Send("SET k0 1\r\nSET other 1\r\n");
        BeforeEachRead(() => $"{writes}\r\n");

        Assert.Equal(reply, _client.Send($"{command}\r\n"));
        Assert.Equal(0, Sent(Operation.Cut));
    }

    [Theory]
    [InlineData("DBSIZE", @"^:1\r\n$")]
    [InlineData("KEYS k*", @"^\*1\r\n")]
    [InlineData("RANDOMKEY", @"^\$\d\r\nk")]
    [Trait("Tier", "Extended")]
    public void A_key_that_is_renamed_all_the_time_is_seen_exactly_once_if_snapshots_are_refused_or_lost(string command, string reply)
    {
        _client.Send("SET k0 1\r\n");
        foreach (bool isLost in (bool[])[false, true])
        {
            bool HasSnapshot() => Sent(Operation.EndCut) < 4 * Sent(Operation.Cut);
            BeforeEachRead(
                () => $"RENAME k{_renames} k{++_renames}\r\n",
                fails: operation => isLost ? IsRead(operation) && HasSnapshot() : operation == Operation.Cut);
            int transactions = 0;
            for (int i = 0; i < 20; i++)
            {
                _node.Gate.Log.Clear();
                Assert.Matches(reply, _client.Send($"{command}\r\n"));
                Assert.False(isLost && HasSnapshot());
                transactions += _node.Gate.Log.Count(static line => line == "Batch: Listing ");
            }

            // RANDOMKEY needs no validation if it finds the key.
            Assert.InRange(transactions, command == "RANDOMKEY" ? 0 : 1, 20);
        }
    }

    [Fact]
    public void A_listing_works_when_full_disks_stop_the_writers_and_refuse_snapshots()
    {
        _client.Send("SET k0 1\r\n");
        BeforeEachRead(
            () => Sent(Operation.Cut) == 0 ? "SET k0 2\r\n" : "", fails: operation => operation is Operation.Cut or Operation.Batch);

        Assert.Equal("*1\r\n$2\r\nk0\r\n", _client.Call("KEYS", "*"));
        Assert.Equal(1, Sent(Operation.Cut));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_listing_fails_if_nothing_can_validate_it()
    {
        _client.Send("SET k0 1\r\n");
        BeforeEachRead(() => "SET k0 2\r\n", fails: operation => operation is Operation.Cut or Operation.Batch);

        Assert.StartsWith("-ERR ", _client.Call("KEYS", "*"), StringComparison.Ordinal);
    }

    private static bool IsRead(Operation operation) => operation is Operation.Count or Operation.List or Operation.Scan;

    private int Sent(Operation operation) => _node.Gate.Log.Count(line => line.StartsWith($"{operation} ", StringComparison.Ordinal));

    private void BeforeEachRead(Func<string> writes, Predicate<Operation>? fails = null) => _node.Gate.Fails = (operation, _) =>
    {
        if (IsRead(operation))
        {
            // A connection would hold its next command back until it has the reply.
            using FakeConnection other = _node.Connect();
            other.Feed(writes());
        }

        return fails?.Invoke(operation) == true ? new Fault(FaultCode.SnapshotGone, Outcome.NotApplied, "planned") : null;
    };
}
