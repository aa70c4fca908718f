using System.Globalization;

namespace Holdfast.Rest.Diagnostics;

/// <summary>A pattern that is costly in Holdfast, and what to change.</summary>
internal sealed record Hint(string Code, string Title, string Advice)
{
    public static Hint SpanningKeys { get; } = new("spanning-keys", "Keys that are used together are in different partitions",
        "A write across partitions needs a two-phase commit, which waits for two disk syncs instead of one. Give related keys the same "
        + "hash tag, as in `{mails}:wait` and `{mails}:active`. In BullMQ, name the queue `{mails}`. Drain a queue before you rename it.");

    public static Hint SerialWrites { get; } = new("serial-writes", "A client sends one write at a time",
        "Each write waits until a majority has synced it to disk, but concurrent writes share a sync. "
        + "Pipeline the writes, combine them with `MSET` or a batch, or use several connections.");

    public static Hint LargeValues { get; } = new("large-values", "Commands transfer very large values",
        "Large writes go to every replica's disk, and large replies delay other clients. Split or compress the values, "
        + "or read them in parts with `GETRANGE`, `HSCAN` or `LRANGE`.");

    public static Hint KeysCommand { get; } = new("keys-command", "Clients call KEYS",
        "`KEYS` reads every partition, and the client's later commands wait for it. Use `SCAN`, or keep the names in a set.");

    public static Hint SlowDisk { get; } = new("slow-disk", "Slow requests wait for the disk",
        "Compare the nodes' sync times in `holdfast status`. Find out what else uses the disk, or move the data to a faster one.");

    public static Hint SlowReplicas { get; } = new("slow-replicas", "Slow requests wait for other replicas",
        "Check the other nodes' sync times in `holdfast status`, the CPU load of all nodes, and the network between them.");

    public static Hint Queued { get; } = new("queued", "Slow requests wait before they start",
        "They wait for a leader, for capacity, or for keys that a transaction has locked. "
        + "Check `holdfast events` for elections, and look for transactions on hot keys.");

    /// <summary>Formats a latency.</summary>
    public static string Time(double micros) => string.Create(CultureInfo.InvariantCulture, $"{micros / 1000:#,0.0#} ms");

    /// <summary>Formats a share.</summary>
    public static string Percent(double part, double whole) => string.Create(CultureInfo.InvariantCulture, $"{100 * part / whole:0}%");

    /// <summary>The hint with the figures that show it.</summary>
    public HintBody With(string observed, params IEnumerable<byte[]> keys) =>
        new(Code, Title, observed, Advice, [.. keys.Select(static key => KeyNameBody.Of(key))]);
}
