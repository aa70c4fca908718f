using System.Security.Cryptography;

namespace Holdfast.EndToEnd.EtcdApi;

[Collection(EtcdNode.Name)]
public sealed class SnapshotCallTests(EtcdNode node)
{
    [Fact]
    public async Task Both_transports_send_a_file_with_its_revision_size_and_checksum()
    {
        long revision = long.Parse((string)(await node.Gateway.PutAsync("snapshot/a", new string('s', 200_000)))["header"]!["revision"]!);

        using GrpcCall call = node.Call("Maintenance/Snapshot", Proto.Of());
        List<Proto> chunks = await call.ReadAllAsync();
        byte[] file = [.. chunks.SelectMany(static chunk => chunk.Bytes(3))];
        Assert.InRange(chunks[0][1].Number(3), revision, long.MaxValue);
        Assert.Equal(file.Length - SHA256.HashSizeInBytes, chunks[0].Number(2) + chunks[0].Bytes(3).Length);
        AssertWhole(file);

        using GatewayResponses lines = await node.Gateway.OpenAsync("maintenance/snapshot", "{}");
        using var saved = new MemoryStream();
        while (await lines.ReadLineAsync() is { } line)
        {
            await saved.WriteAsync(Convert.FromBase64String((string)line["result"]!["blob"]!));
        }

        AssertWhole(saved.ToArray());
    }

    [Fact]
    public async Task A_user_with_a_part_of_the_keyspace_gets_no_snapshot()
    {
        GatewayClient user = await node.AddUserAsync("snapshot-reader");
        Assert.Equal(new GatewayError(403, 7, "etcdserver: permission denied"), await user.FailAsync("maintenance/snapshot", "{}"));
    }

    private static void AssertWhole(byte[] file)
    {
        Assert.Equal(SHA256.HashData(file.AsSpan(..^SHA256.HashSizeInBytes)), file[^SHA256.HashSizeInBytes..]);
        Assert.True(file.AsSpan().IndexOf("snapshot/a"u8) > 0);
    }
}
