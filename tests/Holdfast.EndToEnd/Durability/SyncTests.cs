using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Durability;

/// <summary>An acknowledged write is on a majority of disks, as the kernel saw it.</summary>
public sealed class SyncTests(ITestOutputHelper output)
{
    private const int Writes = 20;

    private static readonly string[] Strace =
    [
        "strace", "-f", "-y", "-ttt", "-T", "-s", "65536", "--seccomp-bpf",
        "-e", "trace=openat,fdatasync,write,writev,pwrite64,pwritev,pwritev2", "-o",
    ];

    [FactNeeding(Needs.Tracing)]
    public async Task Between_a_write_and_its_reply_two_processes_write_it_to_their_log_and_sync_it()
    {
        TracedWrite[] writes = await TraceAsync();

        Assert.All(writes, write => Assert.InRange(write.DurableIn, 2, 3));

        // The first write to a segment needs an fdatasync, and so does every write on a file system without direct I/O.
        if (writes.Any(write => write.WasDirect))
        {
            Assert.InRange(writes.Count(write => write.TookOneCall), Writes / 2, Writes);
        }
    }

    [FactNeeding(Needs.Tracing)]
    [Trait("Tier", "Extended")]
    public async Task Where_the_operator_turned_syncing_off_the_trace_shows_it() =>
        Assert.All(await TraceAsync("--fsync=off"), write => Assert.Equal(0, write.DurableIn));

    /// <summary>Writes one at a time to a traced cluster.</summary>
    private async Task<TracedWrite[]> TraceAsync(params string[] extra)
    {
        using var folder = new TemporaryFolder();
        await using var cluster = new Cluster(output, nodes: 3, ["--partitions=2", .. extra]);
        foreach (int id in cluster.Ids)
        {
            cluster.Start(id, [.. Strace, folder[$"{id}"]]);
        }

        await cluster.ReadyAsync();
        await cluster.LedAsync(0, 1, 2);
        (string Marker, double Sent, double Answered)[] writes = new (string, double, double)[Writes];
        for (int i = 0; i < Writes; i++)
        {
            string marker = $"marker-{i:0000}-{Guid.NewGuid():N}";
            double sent = Now();
            using HttpResponseMessage answer = await cluster.Clients[i % cluster.Count].PutAsync($"key-{i}", marker);
            writes[i] = (marker, sent, Now());
            answer.EnsureSuccessStatusCode();
        }

        foreach (int id in cluster.Ids)
        {
            await cluster[id].KillAsync(); // Ends the tracers too, which write a line when the call ends.
        }

        SystemCallTrace[] traces = [.. cluster.Ids.Select(id => SystemCallTrace.Read(folder[$"{id}"]))];
        return [.. writes.Select(write => new TracedWrite(
            traces.Count(trace => trace.MadeDurable(write.Marker, write.Sent, write.Answered)),
            traces.Any(trace => trace.HasDirectFiles),
            traces.Any(trace => trace.SyncedInOneCall(write.Marker))))];
    }

    private static double Now() => (DateTime.UtcNow - DateTime.UnixEpoch).TotalSeconds;

    /// <summary><paramref name="DurableIn"/> is the number of processes that had synced it before its reply.</summary>
    private sealed record TracedWrite(int DurableIn, bool WasDirect, bool TookOneCall);
}
