using System.Globalization;
using System.Text.RegularExpressions;

namespace Holdfast.EndToEnd.Durability;

/// <summary>
/// The system calls of one process, as <c>strace -f -y -ttt -T</c> wrote them: a line a call, with the thread, the wall-clock time at which
/// it began, how long it took, and the paths of files, since one may be open twice; a call during which another thread made one is split in two lines.
/// </summary>
internal sealed partial class SystemCallTrace
{
    private readonly List<(double Start, double End, string File)> _syncs = [];
    private readonly List<(double Start, double End, string File, string Text, bool IsSynced)> _writes = [];

    private SystemCallTrace(IEnumerable<string> lines)
    {
        Dictionary<string, bool> hasDataSync = [];
        foreach ((double start, string call) in JoinCalls(lines))
        {
            // A call that failed doesn't match.
            if (Done().Match(call) is not { Success: true } done)
            {
                continue;
            }

            double end = start + Seconds(done.Groups["took"].Value);
            if (call.StartsWith("openat(", StringComparison.Ordinal))
            {
                hasDataSync[done.Groups["result"].Value] = call.Contains("O_DSYNC", StringComparison.Ordinal);
                HasDirectFiles |= call.Contains("O_DIRECT|", StringComparison.Ordinal);
            }
            else if (Sync().Match(call) is { Success: true } sync)
            {
                _syncs.Add((start, end, sync.Groups["file"].Value));
            }
            else if (Write().Match(call) is { Success: true } write)
            {
                _writes.Add((start, end, write.Groups["file"].Value, call, hasDataSync.GetValueOrDefault(write.Groups["fd"].Value)));
            }
        }
    }

    /// <summary>Whether the process could open a file with O_DIRECT.</summary>
    public bool HasDirectFiles { get; }

    /// <summary>Reads a trace.</summary>
    public static SystemCallTrace Read(string file) => new(File.ReadLines(file));

    /// <summary>
    /// Whether the process, between two instants in seconds, wrote the text to a file and synced it: by O_DSYNC, or by an fdatasync of that
    /// file which began after the write.
    /// </summary>
    public bool MadeDurable(string text, double after, double before) => _writes.Any(write =>
        write.Start >= after && write.Text.Contains(text, StringComparison.Ordinal)
        && ((write.IsSynced && write.End <= before)
            || _syncs.Any(sync => sync.File == write.File && sync.Start > write.Start && sync.End <= before)));

    /// <summary>Whether a single call wrote the text and synced it.</summary>
    public bool SyncedInOneCall(string text) => _writes.Any(write => write.IsSynced && write.Text.Contains(text, StringComparison.Ordinal));

    private static IEnumerable<(double Start, string Call)> JoinCalls(IEnumerable<string> lines)
    {
        const string Unfinished = " <unfinished ...>";
        Dictionary<string, (double Start, string Call)> begun = [];
        foreach (Match line in lines.Select(text => Line().Match(text)).Where(line => line.Success))
        {
            string thread = line.Groups["thread"].Value, call = line.Groups["call"].Value;
            double time = Seconds(line.Groups["time"].Value);
            if (call.EndsWith(Unfinished, StringComparison.Ordinal))
            {
                begun[thread] = (time, call[..^Unfinished.Length]);
            }
            else if (Resumed().Match(call) is not { Success: true } resumed)
            {
                yield return (time, call);
            }
            else if (begun.Remove(thread, out (double Start, string Call) first))
            {
                yield return (first.Start, first.Call + call[resumed.Length..]);
            }
        }
    }

    private static double Seconds(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^(?<thread>\d+) +(?<time>\d+\.\d+) (?<call>.*)$", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Line();

    [GeneratedRegex(@"^fdatasync\(\d+<(?<file>[^>]*)>", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Sync();

    [GeneratedRegex(@"^<\.\.\. \w+ resumed>", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Resumed();

    [GeneratedRegex(@"= (?<result>\d+)(<[^>]*>)? <(?<took>\d+\.\d+)>$", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Done();

    [GeneratedRegex(@"^p?writev?2?(64)?\((?<fd>\d+)<(?<file>[^>]*)>", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Write();
}
