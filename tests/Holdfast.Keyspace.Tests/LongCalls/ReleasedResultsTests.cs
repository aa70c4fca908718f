using System.Buffers;
using System.Security.Cryptography;
using Holdfast.Keyspace.Tests.Support;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>Nodes of all versions apply the same log, so a faster algorithm must give what the released ones gave, byte for byte.</summary>
public class ReleasedResultsTests
{
    // The digests come from a release that added and removed members one by one. Never change them.
    [Theory]
    [InlineData(1, "A89A21399844C331")]
    [InlineData(2, "409C086CA57A1C5A")]
    [LongRunData(3, "E7B428E9AE3717F6")]
    [Trait("Tier", "Extended")]
    public void Bulk_commands_give_the_results_the_counted_work_and_the_state_of_released_versions(ulong seed, string digest)
    {
        using var arena = new KeyspaceArena();
        using var keyspace = new KeyspaceState(arena, Collect.Options);
        using var seen = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var script = new BulkScript(seed);
        for (int i = 0; i < 1500; i++)
        {
            var results = new ArrayBufferWriter<byte>();
            ApplyResult result = default;
            keyspace.Apply(script.Next(), ref result, results);
            seen.AppendData(result.Payload);
            seen.AppendData(results.WrittenSpan);
            seen.AppendData(BitConverter.GetBytes(keyspace.Calls.Work));
            seen.AppendData(BitConverter.GetBytes(keyspace.Checksum));
        }

        Assert.Equal(keyspace.RecomputeChecksum(), keyspace.Checksum);
        Assert.Equal(digest, Convert.ToHexString(seen.GetHashAndReset())[..16]);
    }
}
