namespace Holdfast.Cli.Tests.Support;

/// <summary>Commands that make and change streams, for <see cref="ServerKeys.GiveAsync"/>.</summary>
internal static class StreamSamples
{
    /// <summary>Makes a stream with groups, consumers and pending entries, one that lost all its entries, and one that never had any.</summary>
    public static readonly string[] Making =
    [
        .. Enumerable.Range(1, 6).Select(i => $"XADD jobs {i}-1 job {i}"), "XGROUP CREATE jobs workers 0", "XGROUP CREATE jobs audit $", "XGROUP CREATECONSUMER jobs audit idle",
        "XREADGROUP GROUP workers ann COUNT 3 STREAMS jobs >", "XREADGROUP GROUP workers bob COUNT 1 STREAMS jobs >", "XACK jobs workers 1-1", "XDEL jobs 6-1",
        "XADD drained 9-9 a 1", "XTRIM drained MAXLEN 0", "XGROUP CREATE unused g 0 MKSTREAM", "XGROUP DESTROY unused g",
    ];

    /// <summary>Does to those all that can be done to streams.</summary>
    public static readonly string[] Changing =
    [
        "XADD jobs 7-1 job 7 more x", "XADD jobs MAXLEN ~ 1000 LIMIT 50 8-1 job 8", "XADD jobs MAXLEN 7 9-1 job 9", "XREADGROUP GROUP workers cy COUNT 2 STREAMS jobs >",
        "XREADGROUP GROUP audit eve NOACK STREAMS jobs >", "XCLAIM jobs workers bob 0 3-1", "XDEL jobs 5-1", "XAUTOCLAIM jobs workers dan 0 5-1 COUNT 1", "XACK jobs workers 4-1",
        "XGROUP DELCONSUMER jobs workers ann", "XGROUP CREATE jobs late 3-1", "XGROUP SETID jobs late 7-1", "XGROUP CREATE jobs brief 0", "XGROUP DESTROY jobs brief", "XTRIM jobs MINID 3-1",
        "XREADGROUP GROUP workers cy COUNT 1 STREAMS jobs >", "XSETID jobs 50-0", "XADD drained 10-0 a 2", "XGROUP CREATE unused h $", "XGROUP CREATE fresh g 0 MKSTREAM", "COPY jobs twin",
    ];

    /// <summary>Makes a stream with more entries than a transaction has commands, half of which are pending.</summary>
    public static IEnumerable<string> Long(int fieldBytes) =>
        Enumerable.Range(1, 12_000).Select(i => $"XADD long {i}-0 n {$"{i}".PadRight(fieldBytes, 'x')}").Concat(["XGROUP CREATE long g 0", "XREADGROUP GROUP g c COUNT 6000 STREAMS long >"]);
}
