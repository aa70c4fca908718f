using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Redis;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Replay;

namespace Holdfast.Cli.Tests.Migrate;

/// <summary>A key never holds only a part of a collection, so it doesn't matter when a transfer is killed.</summary>
public sealed class StagingTests
{
    private const int PartElements = 500;

    // Together they exceed what a rename across partitions can move.
    private const int Parts = 56;

    private static readonly string[] AbsentOrWhole = ["0", $"{Parts * PartElements}"];

    [Fact]
    public async Task An_import_shows_a_collection_only_when_it_is_whole()
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        async IAsyncEnumerable<KeyRecord> ReadAsync()
        {
            for (int part = 0; part < Parts; part++)
            {
                byte[] json = JsonSerializer.SerializeToUtf8Bytes(ElementsOf(part));
                byte[] log = CollectionFormat.Read(KeyType.List.Collection(), json, part * PartElements, isBase64: false);
                TimeSpan? timeToLive = part == Parts - 1 ? TimeSpan.FromHours(1) : null;
                yield return new KeyRecord(Encoding.ASCII.GetBytes("long"), log, timeToLive, Line: part + 1) { Type = KeyType.List };
                Assert.Equal("0", await cluster.AskAsync("LLEN", "long"));
            }
        }

        TimeProvider clock = TimeProvider.System;
        var importer = new Importer(node.Client, ServedNode.Patience, new SkipReport(Assert.Fail), new EvictionReport(clock), clock);
        await importer.RunAsync(ReadAsync(), static _ => { }, default);

        Assert.Equal((AbsentOrWhole[1], "1"), (await cluster.AskAsync("LLEN", "long"), await cluster.AskAsync("DBSIZE")));
        Assert.Equal("1", await cluster.AskAsync("PERSIST", "long"));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public async Task A_mirror_shows_a_collection_only_when_it_is_whole()
    {
        await using var source = new HostedNode();
        await using ServerKeys old = await ServerKeys.OpenAsync(source.Endpoint);
        await old.GiveAsync(Enumerable.Range(0, Parts).Select(static part => $"RPUSH long {string.Join(' ', ElementsOf(part))}"));
        await old.GiveAsync("EXPIRE long 3600");
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);

        await using RunningFollower mirror = await RunningFollower.MirrorAsync(source, node);
        for (Task copying = mirror.SaysAsync("all keys are in sync"); !copying.IsCompleted;)
        {
            Assert.Contains(await cluster.AskAsync("LLEN", "long"), AbsentOrWhole);
        }

        Assert.Equal((AbsentOrWhole[1], "1"), (await cluster.AskAsync("LLEN", "long"), await cluster.AskAsync("PERSIST", "long")));
    }

    private static IEnumerable<string> ElementsOf(int part) =>
        Enumerable.Range(part * PartElements, PartElements).Select(static i => $"{i:D1000}");
}
