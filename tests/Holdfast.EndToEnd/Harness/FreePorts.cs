using System.Globalization;
using Holdfast.Workbench.Processes;

namespace Holdfast.EndToEnd.Harness;

/// <summary>The ports of this test run. Concurrent runs need separate ranges, because a stopped node's port is free for a while.</summary>
internal static class FreePorts
{
    private const int RememberedPorts = 1_000;

    private static readonly Lock Gate = new();

    // A port that was handed out is free until its process has started, and while a test has stopped that process.
    private static readonly List<int> Recent = [];

    // The range ends below the nodes' ports for cluster-aware clients, which are 10,000 higher.
    private static readonly PortRange Range = new(
        int.Parse(Environment.GetEnvironmentVariable("HOLDFAST_E2E_FIRST_PORT") ?? "11000", CultureInfo.InvariantCulture), Count: 5_000);

    /// <summary>The first of this many consecutive free ports.</summary>
    public static int Take(int count)
    {
        lock (Gate)
        {
            int first;
            do
            {
                first = Range.FindFree(count);
            }
            while (Recent.Exists(port => port >= first && port < first + count));

            Recent.AddRange(Enumerable.Range(first, count));
            Recent.RemoveRange(0, Math.Max(0, Recent.Count - RememberedPorts));
            return first;
        }
    }
}
