using System.Security.Cryptography;
using Holdfast.Api;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

/// <summary>Logs, snapshots and backups contain these bytes. If this fails, add a feature level instead of changing the hashes.</summary>
public sealed class SpaceFormatTests
{
    [Fact]
    public void Calls_items_and_edit_steps_are_frozen()
    {
        using var space = new SpaceKeyspace();
        List<string> calls = [];
        void Run<T>(SpaceCall<T> call)
        {
            calls.Add(Convert.ToHexString(call.ToRequest().Value));
            space.Run(call);
        }

        var compare = new SpaceCompare(new(Bytes("a")), SpaceCompareField.ModRevision, SpaceRelation.Equal) { Number = 2 };
        Run(SpaceCalls.Grant(Name, 7, 60));
        Run(SpaceCalls.Grant(Name, 8, 60));
        Run(Txn(Put("a"), Put("b\0", lease: 7), Put("c", lease: 8), Put("d")));
        Run(SpaceCalls.Txn(Name, new([compare], [Put("a") with { KeepsValue = true }], [new SpaceRange(SpaceKeys.All) { Limit = 3 }])));
        Run(SpaceCalls.Renew(Name, [7]));
        Run(SpaceCalls.Revoke(Name, 8));
        Run(Txn(new SpaceDelete(new(Bytes("d"), Bytes("e")))));
        Run(SpaceCalls.Compact(Name, 4));
        space.NowMs += 5_000;
        space.Advance();

        string hashes = $"{Hash(calls)} {Hash(space.Items)} {Hash(space.LogsAfter(default).Select(Convert.ToHexString))}";
        Assert.Equal("481093BB1F97 FB2861811DCD FA97B316860C", hashes);
    }

    private static string Hash(IEnumerable<string> parts) => Convert.ToHexString(SHA256.HashData(Bytes(string.Join(' ', parts))))[..12];
}
