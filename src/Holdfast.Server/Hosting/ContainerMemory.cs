using System.Globalization;

namespace Holdfast.Server.Hosting;

/// <summary>The memory that the system lets this process have: a container's limit, or that of a service (cgroups, of either version).</summary>
internal static class ContainerMemory
{
    /// <summary>
    /// Keys and values get one part in so many. The rest is for the program, .NET's heap, the log entries that other nodes lack, and the history: more than
    /// half of a small container, so that the system doesn't kill a node whose keys are at their limit (docs/operations/memory.md).
    /// </summary>
    private const int PartsForKeys = 2;

    /// <summary>The first version has no word for no limit, but a number that no machine reaches.</summary>
    private const long Unlimited = 1L << 60;

    /// <summary>What keys and values may take where nobody said it; null where the system sets no limit.</summary>
    public static long? ShareForKeys(long? limit) => limit / PartsForKeys;

    /// <summary>The limit of this process; null is none.</summary>
    /// <param name="root">What <c>/proc</c> and <c>/sys</c> are in.</param>
    public static long? FindLimit(string root = "/")
    {
        long? least = null;
        foreach ((string directory, bool isVersion2) in ControlGroups.Find(root, "memory"))
        {
            string text = ControlGroups.Read(directory, isVersion2 ? "memory.max" : "memory.limit_in_bytes");
            if (long.TryParse(text, CultureInfo.InvariantCulture, out long limit) && limit < Unlimited)
            {
                least = Math.Min(least ?? limit, limit);
            }
        }

        return least;
    }
}
