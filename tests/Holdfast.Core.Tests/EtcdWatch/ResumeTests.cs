using Holdfast.Api;
using static Holdfast.EtcdWatch.Tests.WatchHost;

namespace Holdfast.EtcdWatch.Tests;

public sealed class ResumeTests
{
    [Fact]
    public void Automatic_compaction_cancels_only_the_watchers_that_missed_an_event()
    {
        using var host = new WatchHost();
        host.Put("idle", "changed", "deleted");
        host.Put("changed");
        host.Write(new SpaceDelete(Keys("deleted")));
        host.Put("other");
        host.Sweep(historyMs: 1000);
        WatchStream stream = host.Open();
        Array.ForEach(["idle", "changed", "deleted"], key => stream.Create(new WatchSpec(Keys(key)) { StartRevision = 3 }));
        Assert.Equal("0: created 5; 1: created 5; 2: created 5; 1: canceled 5; 2: canceled 5", host.Read(stream));
        host.Put("idle");
        Assert.Equal("0: idle6", host.Read(stream));

        host.Run(SpaceCalls.Compact(SpaceName.Default, 6));
        stream.Create(new WatchSpec(Keys("absent")) { StartRevision = 3 });
        Assert.Equal("3: created 6; 3: canceled 6", host.Read(stream));
    }

    [Fact]
    public void An_idle_watcher_survives_a_compaction_that_overtakes_its_node()
    {
        using var host = new WatchHost();
        WatchStream stream = host.Open();
        Array.ForEach(["idle", "busy"], key => stream.Create(new WatchSpec(Keys(key))));
        host.Drain(stream);
        host.Put("busy");
        host.Put("busy");
        host.Sweep(historyMs: 1000);
        host.Put("idle");
        Assert.Equal("1: canceled 3; 0: idle4", host.Read(stream));
    }

    [Fact]
    public void A_watcher_is_canceled_if_the_leader_cannot_tell_what_it_missed()
    {
        using var host = new WatchHost();
        host.Put("a");
        host.Put("a");
        host.Sweep(historyMs: 1000);
        WatchStream stream = host.Open();
        stream.Create(new WatchSpec(Keys("idle")) { StartRevision = 2 });
        host.Step();
        host.Outage = FaultCode.Unsupported;
        host.Step();
        host.Outage = FaultCode.None;
        Assert.Equal("0: created 3; 0: canceled 3", host.Read(stream));
    }

    [Theory]
    [InlineData(1, 4 << 20, 1)]
    [InlineData(5000, 4 << 20, 1)]
    [InlineData(1, 400_000, 8)]
    public void Thousands_of_watchers_that_resume_share_their_reads_of_the_history(int streamCount, int streamBytes, int maxPasses)
    {
        const int Watchers = 5000;
        using var host = new WatchHost(new WatchOptions { StreamBytes = streamBytes });
        WatchStream[] streams = [.. Enumerable.Range(0, streamCount).Select(_ => host.Open())];
        for (int i = 0; i < Watchers; i++)
        {
            host.Put($"k{i}", $"other{i}");
            streams[i % streamCount].Create(new WatchSpec(Keys($"k{i}")) { StartRevision = 2 + (i / 2), WithPrevious = i % 2 == 0 });
        }

        List<WatchResponse> responses = [];
        for (int round = 0; round < 100 && responses.Count < 2 * Watchers; round++)
        {
            host.Settle(100);
            Array.ForEach(streams, stream => responses.AddRange(stream.Take()));
        }

        Assert.Equal(
            Enumerable.Range(2, Watchers).Select(static revision => (long)revision),
            responses.SelectMany(static response => response.Events).Select(static item => item.Item.ModRevision).Order());
        Assert.Equal(0, host.Hub.Counts.LaggingWatchers);
        Assert.InRange(host.ScannedRevisions, Watchers, maxPasses * Watchers);
        Assert.InRange(host.Calls, 1, 30);
    }
}
