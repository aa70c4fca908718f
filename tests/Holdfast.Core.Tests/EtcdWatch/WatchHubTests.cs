using Holdfast.Api;
using static Holdfast.EtcdWatch.Tests.WatchHost;

namespace Holdfast.EtcdWatch.Tests;

public sealed class WatchHubTests
{
    private static readonly WatchSpec All = new(SpaceKeys.All);

    [Theory]
    [InlineData(0, false, "0: a4 -a5")]
    [InlineData(5, false, "0: -a5")]
    [InlineData(4, true, "0: a4<3 -a5<4")]
    public void A_watcher_starts_at_its_revision(long start, bool withPrevious, string expected)
    {
        using var host = new WatchHost();
        host.Put("a");
        host.Put("a");
        WatchStream stream = host.Open();
        stream.Create(new WatchSpec(Keys("a")) { StartRevision = start, WithPrevious = withPrevious });
        Assert.Equal("0: created 3", host.Read(stream));
        host.Put("a", "b");
        host.Write(new SpaceDelete(SpaceKeys.All));
        Assert.Equal(expected, host.Read(stream));
    }

    [Fact]
    public void The_compacted_revision_can_be_watched_and_earlier_ones_cannot()
    {
        using var host = new WatchHost();
        host.Put("a");
        host.Write(new SpaceDelete(Keys("a")));
        host.Run(SpaceCalls.Compact(SpaceName.Default, 3));
        host.Sweep();
        WatchStream stream = host.Open();
        stream.Create(All with { StartRevision = 2 });
        stream.Create(All with { StartRevision = 3, WithPrevious = true });
        Assert.Equal("0: created 3; 1: created 3; 0: canceled 3; 1: -a3<2", host.Read(stream));
    }

    [Fact]
    public void A_sweep_or_a_restore_cancels_the_watchers_that_miss_events()
    {
        using var host = new WatchHost();
        WatchStream stream = host.Open();
        stream.Create(All);
        stream.Create(All with { StartRevision = 3 });
        host.Drain(stream);
        host.Put("a");
        host.Put("a");
        host.Run(SpaceCalls.Compact(SpaceName.Default, 3));
        host.Sweep();
        Assert.Equal("0: canceled 3; 1: a3", host.Read(stream));
        host.Run(SpaceAdminCalls.Bump(SpaceName.Default));
        Assert.Equal("1: canceled 1000000003", host.Read(stream));
    }

    [Fact]
    public void Requests_are_answered_in_order_and_bad_ones_are_refused()
    {
        using var host = new WatchHost();
        WatchStream stream = host.Open();
        stream.Create(All with { Id = 1 });
        stream.Create(All);
        stream.Create(All);
        stream.Cancel(0);
        stream.Cancel(9);
        stream.Create(All with { Id = 1 });
        stream.Create(new WatchSpec(Keys("b", "a")));
        stream.Create(new WatchSpec(Keys(new string('k', 5000))));
        Assert.Equal(
            "1: created 1; 0: created 1; 2: created 1; 0: canceled 0; -1: mvcc: duplicate watch ID provided on the WatchStream; "
            + "-1: mvcc: watcher range is empty; -1: the key is too long: keys have at most 4096 bytes",
            host.Read(stream));
    }

    [Fact]
    public void Progress_follows_the_events_and_rises_with_writes_that_match_nobody()
    {
        using var host = new WatchHost();
        host.Put("a");
        host.Put("b");
        WatchStream stream = host.Open();
        stream.Create(new WatchSpec(Keys("a")) { StartRevision = 1, NotifiesProgress = true });
        stream.RequestProgress();
        Assert.Equal("0: created 3; 0: a2; -1: progress 3", host.Read(stream));
        host.Put("b");
        host.Settle(6500);
        Assert.Equal("0: progress 4", host.Read(stream));
    }

    [Fact]
    public void Only_a_watcher_that_allows_fragments_gets_them()
    {
        using var host = new WatchHost(new WatchOptions { ResponseBytes = 600 });
        host.Put("a", "b", "c");
        WatchStream stream = host.Open();
        stream.Create(All with { StartRevision = 2 });
        stream.Create(All with { StartRevision = 2, AllowsFragments = true });
        Assert.Equal("0: created 2; 1: created 2; 0: a2 b2 c2; 1: a2 b2 ...; 1: c2", host.Read(stream));
    }

    [Fact]
    public void Without_a_leader_only_the_streams_that_require_one_end()
    {
        using var host = new WatchHost();
        (WatchStream strict, WatchStream patient) = (host.Open(requiresLeader: true), host.Open());
        strict.Create(All);
        patient.Create(All);
        host.Drain(patient);
        host.Outage = FaultCode.NoLeader;
        host.Settle(2500);
        Assert.Null(strict.Failure);
        host.Settle(1000);
        Assert.Equal(FaultCode.NoLeader, strict.Failure?.Code);
        host.Outage = FaultCode.None;
        host.Put("a");
        host.Settle(200);
        Assert.Equal("0: a2", host.Read(patient));
    }

    [Theory]
    [InlineData(1_000_000, false)]
    [InlineData(10_000, true)]
    public void A_stalled_client_has_a_bounded_backlog_and_is_ended_only_if_memory_is_short(long totalBytes, bool isEnded)
    {
        using var host = new WatchHost(new WatchOptions { StreamBytes = 10_000, TotalBytes = totalBytes });
        WatchStream stream = host.Open();
        stream.Create(All);
        host.Drain(stream);
        for (int i = 0; i < 500; i++)
        {
            host.Put("a");
            host.Settle(50);
            Assert.InRange(host.Hub.Counts.BacklogBytes, 0, 11_000);
        }

        Assert.Equal(isEnded, stream.Failure is not null);
        Assert.Equal(isEnded ? 0 : 500, host.Drain(stream).Sum(static response => response.Events.Count));
        Assert.Equal(0, host.Hub.Counts.BacklogBytes);
    }

    [Fact]
    public void Many_watchers_share_their_calls()
    {
        using var host = new WatchHost();
        string[] keys = [.. Enumerable.Range(0, 20_000).Select(static i => $"k{i:d5}")];
        WatchStream stream = host.Open();
        Array.ForEach(keys, key => stream.Create(new WatchSpec(Keys(key))));
        host.Drain(stream);
        foreach (string[] some in keys.Chunk(1000))
        {
            host.Put(some);
            Assert.Equal(some.Length, host.Drain(stream).Count(static response => response.Events.Count == 1));
        }

        Assert.InRange(host.Calls, 1, 50);
    }

    [Fact]
    public void Random_watchers_get_exactly_their_events_with_little_memory() => Seeds.Each(40, random =>
    {
        // Time passes while one client is drained, and the others must not count as stalled.
        var options = new WatchOptions { ResponseBytes = 600, StreamBytes = 1500, TotalBytes = 4000, MaxReads = 2, StallMs = int.MaxValue };
        using var host = new WatchHost(options with { MinSharedWatchers = random.Next(1, 5), AdmissionIntervalMs = random.Next(2) * 100 });
        List<(WatchStream Stream, List<WatchSpec> Specs, List<WatchResponse> Got)> clients =
            [.. Enumerable.Range(0, 4).Select(_ => (host.Open(), new List<WatchSpec>(), new List<WatchResponse>()))];
        for (int i = 0; i < 300; i++)
        {
            (WatchStream stream, List<WatchSpec> specs, List<WatchResponse> got) = clients[random.Next(clients.Count)];
            host.PageEvents = random.Next(1, 20);
            switch (random.Next(20))
            {
                case 0:
                    specs.Add(new WatchSpec(Keys($"{random.Next(5)}", random.Chance(0.3) ? "" : $"{random.Next(5, 10)}"))
                    {
                        StartRevision = random.Next(1, (int)host.Revision + 2),
                        WithPrevious = random.Chance(0.5),
                        AllowsFragments = random.Chance(0.5),
                        OmitsPuts = random.Chance(0.1),
                        OmitsDeletions = random.Chance(0.1),
                    });
                    stream.Create(specs[^1]);
                    break;
                case 1:
                    host.Write(new SpaceDelete(Keys($"{random.Next(9)}", "\0")));
                    break;
                case < 5:
                    host.Put([.. Enumerable.Range(0, 9).Where(_ => random.Chance(0.5)).Select(static key => $"{key}")]);
                    break;
                case < 12:
                    got.AddRange(stream.Take());
                    break;
                default:
                    host.Step(random);
                    break;
            }
        }

        for (int before = -1; before != clients.Sum(static client => client.Got.Count);)
        {
            before = clients.Sum(static client => client.Got.Count);
            clients.ForEach(client => client.Got.AddRange(host.Drain(client.Stream)));
        }

        Assert.Equal((0, 0), (host.Hub.Counts.BacklogBytes, host.Hub.Counts.LaggingWatchers));
        foreach ((_, List<WatchSpec> specs, List<WatchResponse> got) in clients)
        {
            Assert.All(got.Zip(got.Skip(1)), pair => Assert.True(!pair.First.IsFragment || pair.First.WatchId == pair.Second.WatchId));
            Assert.All(specs, (spec, id) => Assert.Equal(
                host.Run(SpaceCalls.Changes(SpaceName.Default, new(spec.StartRevision), spec.Keys, spec.WithPrevious)).Result.Events
                    .Where(item => !(item.IsDeletion ? spec.OmitsDeletions : spec.OmitsPuts))
                    .Select(item => Text(item.Item, item.Previous)),
                got.Where(one => one.WatchId == id).SelectMany(one => one.Events).Select(item => Text(item.Item, item.Previous))));
        }
    });
}
