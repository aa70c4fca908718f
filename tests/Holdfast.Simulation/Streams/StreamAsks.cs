using System.Globalization;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Simulation;

/// <summary>The streams that clients share, and what they ask of them. Each client is a consumer, by its number, in all groups.</summary>
internal static class StreamAsks
{
    /// <summary>A stream that keeps all its entries.</summary>
    public const string Kept = "events/kept";

    /// <summary>One that is trimmed, at times to nothing. It is in another partition.</summary>
    public const string Trimmed = "events/trimmed";

    /// <summary>The ID that asks for what a group has not been delivered.</summary>
    public const string Undelivered = ">";

    /// <summary>Both.</summary>
    public static IReadOnlyList<string> Keys { get; } = [Kept, Trimmed];

    /// <summary>The groups of each.</summary>
    public static IReadOnlyList<string> Groups { get; } = ["mail", "bills"];

    /// <summary>Whether a key is one of the streams.</summary>
    public static bool Has(string key) => key is Kept or Trimmed;

    public static ClientOperation Add(ClientOperation moment, string key, string tag, string id = "*") => Ask(moment, Function.XAdd, key, id, "tag", tag);

    public static ClientOperation Trim(ClientOperation moment, string key, StreamId lowest) => Ask(moment, Function.XTrim, key, "MINID", $"{lowest}");

    public static ClientOperation Read(ClientOperation moment, string key, StreamId after, int count) => Ask(moment, Function.XRead, key, Text(count), "\0", $"{after}");

    public static ClientOperation Create(ClientOperation moment, string key, string group) => Ask(moment, Function.XGroupCreate, key, group, "0", "MKSTREAM");

    /// <summary>Reads as a consumer: what is <see cref="Undelivered"/>, or its own pending entries after an ID.</summary>
    public static ClientOperation Consume(ClientOperation moment, IReadOnlyList<string> keys, string group, int count, string after = Undelivered) =>
        CollectionWorkload.Ask(moment, new CollectionCall(Function.XReadGroup, keys, [group, Text(moment.Client), Text(count), "\0", .. keys.Select(_ => after)]));

    public static ClientOperation Claim(ClientOperation moment, string key, string group, int idleMs, int count) =>
        Ask(moment, Function.XAutoClaim, key, group, Text(moment.Client), Text(idleMs), "0", "COUNT", Text(count));

    public static ClientOperation Acknowledge(ClientOperation moment, string key, string group, StreamId id) => Ask(moment, Function.XAck, key, group, $"{id}");

    public static ClientOperation ListPending(ClientOperation moment, string key, string group) => Ask(moment, Function.XPending, key, group, "-", "+", Text(int.MaxValue));

    /// <summary>Waits for so many ms, as a front end does for BLOCK; with none, gives up the place.</summary>
    public static ClientOperation Await(ClientOperation moment, string key, long milliseconds, in ElementWait wait)
    {
        byte[] value = new byte[ElementWait.Size + wait.Stream!.Size];
        wait.Write(value);
        return moment with { Key = key, Operation = Operation.Await, Argument = milliseconds, Value = Encoding.Latin1.GetString(value) };
    }

    /// <summary>What one waits with who comes now: for a group's entries, or without one for those after an ID.</summary>
    public static ElementWait WaitOf(ClientOperation moment, string? group, StreamId after, int count) =>
        new(KeyType.Stream, HasWaited: false, new UInt128((ulong)moment.InvokedAt, (ulong)moment.Client))
        {
            Stream = new StreamWait(after, group is null ? null : Encoding.Latin1.GetBytes(group), (uint)count),
        };

    /// <summary>Several calls, or one with keys of several partitions, as a transaction.</summary>
    public static ClientOperation Together(ClientOperation moment, params ClientOperation[] parts) =>
        moment with { Key = parts[0].Key, Operation = Operation.Batch, Flags = RequestFlags.Sequential, Parts = parts };

    private static ClientOperation Ask(ClientOperation moment, Function function, string key, params string[] arguments) =>
        CollectionWorkload.Ask(moment, CollectionWorkload.Call(function, key, arguments));

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
