using System.Globalization;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Verify;
using Holdfast.Workbench.Verify.Links;
using Holdfast.Workbench.Verify.Testbeds;

namespace Holdfast.Workbench.Verify.Faults;

/// <summary>The process, network and disk faults of a local cluster.</summary>
internal sealed class LocalFaults : IFaults
{
    /// <summary>Unsynced writes are lost with the power, and with it alone.</summary>
    public const string Volatile = "volatile";

    private readonly IReadOnlyList<LocalNode> _nodes;
    private readonly RelayNetwork _network;
    private readonly Dictionary<string, Func<SeededRandom, Fault>> _all;

    /// <param name="nodes">The nodes.</param>
    /// <param name="network">The links between them.</param>
    /// <param name="leadership">Hands leadership over.</param>
    public LocalFaults(IReadOnlyList<LocalNode> nodes, RelayNetwork network, LeadershipTransfer leadership)
    {
        (_nodes, _network) = (nodes, network);
        _all = new(StringComparer.Ordinal)
        {
            ["kill"] = random => Crash(Some(random, 0.6, 0.25), losesPower: false),
            ["power"] = random => Crash(Some(random, 0.3, 0.3), losesPower: true),
            ["pause"] = random => Pause(Some(random, 0.7, 0.3)),
            ["partition"] = Partition,
            ["slow-link"] = SlowLinks,
            ["slow-disk"] = random => OfDisk(Some(random, 0.6, 0.3), string.Create(CultureInfo.InvariantCulture, $"slow {random.Spread(25, 5)} ms"), "is slow", "are slow", "fast"),
            ["hang-disk"] = random => OfDisk(Some(random, 0.7, 0.2), "hang", "hangs", "hang", "alive"),
            ["full-disk"] = random => OfDisk(Some(random, 0.6, 0.2), "full", "is full", "are full", "free"),
            [LeadershipTransfer.FaultName] = leadership.HandOver,
        };
    }

    /// <summary>The names of all.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. OfOneNode, "partition", "slow-link", LeadershipTransfer.FaultName];

    /// <summary>The names of those that a node can have alone.</summary>
    public static IReadOnlyList<string> OfOneNode => ["kill", "power", "pause", "slow-disk", "hang-disk", "full-disk"];

    /// <inheritdoc/>
    public Fault Draw(string name, SeededRandom random) => _all[name](random);

    private static string Describe(LocalNode[] nodes) => nodes.Length == 1
        ? $"node {nodes[0].Id}"
        : $"nodes {string.Join(", ", nodes[..^1].Select(node => node.Id))} and {nodes[^1].Id}";

    private static string Say(LocalNode[] nodes, string one, string several) => $"{Describe(nodes)} {(nodes.Length == 1 ? one : several)}";

    /// <summary>One node, a majority, or all.</summary>
    private LocalNode[] Some(SeededRandom random, double one, double majority)
    {
        LocalNode[] nodes = [.. _nodes];
        random.Shuffle(nodes);
        double drawn = random.NextDouble();
        int count = drawn < one ? 1 : drawn < one + majority ? (nodes.Length / 2) + 1 : nodes.Length;
        return [.. nodes.Take(count).OrderBy(node => node.Id)];
    }

    private static Fault Crash(LocalNode[] nodes, bool losesPower) => new(
        losesPower ? Say(nodes, "loses power", "lose power") : Say(nodes, "is killed", "are killed"),
        Say(nodes, "starts again", "start again"),
        async () =>
        {
            if (!losesPower)
            {
                // The system outlives the process, and writes what it had taken.
                await SetDiskAsync(nodes, Volatile, isOn: false);
            }

            await Task.WhenAll(nodes.Select(node => node.KillAsync()));
        },
        async () =>
        {
            await SetDiskAsync(nodes, Volatile, isOn: true);
            await Task.WhenAll(nodes.Select(node => node.StartAsync()));
        });

    private static Fault Pause(LocalNode[] nodes) => new(
        Say(nodes, "is paused", "are paused"),
        Say(nodes, "resumes", "resume"),
        () => Each(nodes, node => node.Pause(isPaused: true)),
        () => Each(nodes, node => node.Pause(isPaused: false)));

    private static Fault OfDisk(LocalNode[] nodes, string fault, string one, string several, string after) => new(
        nodes.Length == 1 ? $"the disk of node {nodes[0].Id} {one}" : $"the disks of {Describe(nodes)} {several}",
        nodes.Length == 1 ? $"the disk of node {nodes[0].Id} is {after} again" : $"the disks of {Describe(nodes)} are {after} again",
        () => SetDiskAsync(nodes, fault, isOn: true),
        () => SetDiskAsync(nodes, fault, isOn: false));

    private Fault Partition(SeededRandom random)
    {
        LocalNode[] nodes = [.. _nodes];
        random.Shuffle(nodes);
        int[] all = [.. nodes.Select(node => node.Id)];
        int one = all[0];
        int[] others = all[1..];
        int[] minority = all[..(all.Length / 2)];
        return random.Next(4) switch
        {
            0 => Cut($"all messages from node {one} are dropped", others.Select(other => (one, other))),
            1 => Cut($"all messages to node {one} are dropped", others.Select(other => (other, one))),
            2 when others.Length > 1 => Cut($"nodes {one} and {others[0]} can't reach each other", [(one, others[0]), (others[0], one)]),
            _ => Cut(
                $"a network partition separates {string.Join(", ", minority.Order())} from "
                + $"{string.Join(", ", all.Except(minority).Order())}",
                minority.SelectMany(inside => all.Except(minority).SelectMany(outside => ((int, int)[])[(inside, outside), (outside, inside)]))),
        };
    }

    private Fault Cut(string begins, IEnumerable<(int From, int To)> ways)
    {
        Link[] links = [.. ways.Select(way => _network.LinkOf(way.From, way.To))];
        return new Fault(begins,
            "the network is restored", () => Each(links, link => link.IsCut = true), () => Each(links, link => link.IsCut = false));
    }

    private Fault SlowLinks(SeededRandom random)
    {
        int ms = (int)random.Spread(10, 5);
        int one = random.Pick(_nodes).Id;
        Link[] links = [.. _nodes.Where(node => node.Id != one).SelectMany(node => (Link[])[_network.LinkOf(one, node.Id), _network.LinkOf(node.Id, one)])];
        return new Fault(
            $"messages to and from node {one} take {ms} ms longer",
            $"the links of node {one} are fast again",
            () => Each(links, link => link.DelayMs = ms),
            () => Each(links, link => link.DelayMs = 0));
    }

    private static async Task SetDiskAsync(LocalNode[] nodes, string fault, bool isOn)
    {
        foreach (LocalNode node in nodes)
        {
            node.SetDiskFault(fault, isOn);
        }

        // The nodes look at it again and again.
        await Task.Delay(LocalNode.DiskFaultDelay);
    }

    private static Task Each<T>(IEnumerable<T> items, Action<T> action)
    {
        foreach (T item in items)
        {
            action(item);
        }

        return Task.CompletedTask;
    }
}
