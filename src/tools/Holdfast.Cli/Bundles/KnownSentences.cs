using System.Text.RegularExpressions;

namespace Holdfast.Cli.Bundles;

/// <summary>
/// The allowlist for the texts of events and problems. Nodes store these as sentences that may quote a key, a user name (which may be a
/// mistyped password) or a storage error. A bundle gets only the fixed words and the numbers of a sentence that is listed here.
/// </summary>
internal static class KnownSentences
{
    public const string Omitted = "(omitted)";

    // Each line matches the beginning of a sentence. # is a number, which is kept. * is any text, which is omitted. A # after a * is not
    // supported, because that number could be a part of the omitted text. The first line that matches counts.
    private const string Templates = """
        The cluster was formed by # nodes
        The cluster was formed by # node
        The cluster is at feature level #, now that all nodes support this level
        The cluster was recovered after it lost its quorum: the most recent writes may be missing
        The cluster was named
        The cluster was labelled
        The cluster's name or label was removed
        Node # was started with version #
        Node # was started # times within ten minutes, most recently with version #
        Node # was started at * so the other nodes can't reach it
        Node # was last started with an outdated copy of its data directory, so it is excluded from the cluster
        Node # joined the cluster
        Node # rejoined with an empty data directory, and its replicas are being rebuilt
        Node # was permanently removed from the cluster
        Node # was returned to service, so it can hold replicas
        Node # has been down for too long, so its replicas are being rebuilt on other nodes
        Node # is drained: it holds no replicas
        Node # has all its replicas again
        Node # found damage in its data directory and is copying its data from the other nodes
        Node # became unreachable
        Node # is reachable again
        Node # can reach a majority of the nodes again
        Node # can reach # of # nodes, including itself, but a quorum needs #
        This node can reach # of # nodes, including itself, but a quorum needs #
        Node # has reached its --max-memory limit
        Node # uses more than # % of its --max-memory limit
        Node # is below its --max-memory limit again
        Node # has enough free memory again
        Node # can't back up the cluster
        Node # stopped replicating group # with node #
        Node # is not serving * because its data differed from the other replicas
        Node # * is unreachable
        Node # * its replica was already rebuilt, but differs from the other replicas again
        Node #
        The disk of node # is nearly full
        The disk of node # is slow, so nodes with faster disks take over as leaders
        The disk of node # has free space again
        The disk of node # is back to normal speed
        The system group has no leader
        # partition has no leader
        # partitions have no leader
        # partition has fewer than # replicas
        # partitions have fewer than # replicas
        All partitions have a leader again
        All partitions have all their replicas again
        All partition leaders are being moved to node #
        Partition leaders are spread over all nodes again
        One node was saturated at # requests per second, so partition leaders are spread again
        Partition #: requested a leader transfer to node #
        Partition #: requested a move from node # to node #
        # replica moved to another node
        # replicas moved to other nodes
        Replica moves were paused
        Replica moves were resumed
        Writes to partition # are throttled so that one of its replicas can catch up
        # requests are waiting in partition #, where # transactions have locked keys
        In the last ten minutes, node # rebuilt its copy of * which differed from the other replicas
        The replicas of * hold different data, and no majority agrees
        The nodes have different eviction policies
        All nodes have the same --maxmemory-policy again
        At the last hour's growth rate, memory use will reach --max-memory
        At the last hour's growth rate, the disks will be full
        The problem * is resolved
        An operation on node # failed
        A node at * was allowed to join
        Permanent removal of node # was requested
        Draining of node # was requested
        Replacement of node # with an empty data directory was allowed
        The zone or weight of node # was changed
        The leader mode was set
        The setting * was set
        The backup schedule was changed
        Backups are paused, so new writes are not backed up
        A restore of * started
        The restore of * failed
        The backup of * was restored
        All keys were deleted
        All keys were flushed
        All keys with the prefix * were deleted
        All function libraries were removed
        The function library * was loaded
        The function library * was removed
        A login was refused
        A login as * was refused
        Logins were refused # times
        Logins as * were refused
        User * was refused
        User * was added
        User * was removed
        User * was given a new secret
        User * was given a short password
        User * was given full access
        User * was created or updated
        User * was changed
        Users were restored from a backup
        A secret of user * was revoked
        The console password of user * was changed or removed
        The key that signs console sessions was rotated
        All console sessions were ended, and the key that signs them was replaced
        # more requests from other users and addresses were refused
        """;

    private static readonly (Regex Pattern, string Tail)[] Known =
        [.. Templates.Split('\n', StringSplitOptions.TrimEntries).Select(Compile)];

    /// <summary>The part of a sentence that may go into a bundle.</summary>
    public static string Filter(string sentence)
    {
        foreach ((Regex pattern, string tail) in Known)
        {
            if (pattern.Match(sentence) is { Success: true } match)
            {
                return match.Groups["head"].Value + tail + (match.Length < sentence.Length ? $" {Omitted}" : "");
            }
        }

        return Omitted;
    }

    private static (Regex Pattern, string Tail) Compile(string template)
    {
        string[] parts = template.Split('*', 2);
        string head = Regex.Escape(parts[0]).Replace(@"\#", "[0-9]+(?:[.,][0-9]+)*", StringComparison.Ordinal);
        (string rest, string tail) = parts is [_, var words] ? (".*" + Regex.Escape(words), Omitted + words) : ("", "");
        return (new Regex($"^(?<head>{head}){rest}", RegexOptions.IgnoreCase | RegexOptions.Singleline, TimeSpan.FromSeconds(10)), tail);
    }
}
