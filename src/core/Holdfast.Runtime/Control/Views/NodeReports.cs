using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Views;

/// <summary>What nodes tell of themselves.</summary>
internal static class NodeReports
{
    /// <summary>How backups stand, for a report; null where there is nothing to tell.</summary>
    public static BackupReport? Tell(BackupView? backup) => backup is not { IsStandby: false } ? null : new BackupReport
    {
        UntilMs = backup.Until?.ToUnixTimeMilliseconds() ?? 0,
        CheckedMs = backup.Checked?.ToUnixTimeMilliseconds() ?? 0,
        GapSinceMs = backup.GapSince?.ToUnixTimeMilliseconds() ?? 0,
    };

    /// <summary>The problem that a node reports about backups; null when there is none.</summary>
    public static NodeProblem? ProblemOf(BackupView? backup, NodeId self) => backup switch
    {
        { IsPaused: true } => new NodeProblem
        {
            Code = "backup-paused",
            What = "backups are paused, so new writes are not backed up",
            Remedy = "holdfast backup schedule --resume",
        },
        { Problem: { } why } => new NodeProblem
        {
            Code = "backup-failing",
            What = $"node {self} can't back up the cluster: {why}",
            Remedy = "fix the cause; backups then resume automatically",
        },
        _ => null,
    };

    /// <summary>How the backups stand that any of these nodes takes; null when none does.</summary>
    public static BackupView? FindBackup(IEnumerable<NodeReport?> reports) =>
        reports.Select(static report => report?.Backup).OfType<BackupReport>().MaxBy(static backup => backup.UntilMs) is { } found
            ? new BackupView(InstantOf(found.UntilMs), InstantOf(found.CheckedMs)) { GapSince = InstantOf(found.GapSinceMs) }
            : null;

    private static DateTimeOffset? InstantOf(long unixMs) => unixMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(unixMs) : null;

    /// <summary>Reads a report. It comes from outside, like any frame: what can't be read is not heard.</summary>
    public static bool TryRead(ReadOnlySpan<byte> body, [NotNullWhen(true)] out NodeReport? report)
    {
        try
        {
            report = NodeReport.Parser.ParseFrom(body);
            return true;
        }
        catch (InvalidProtocolBufferException)
        {
            report = null;
            return false;
        }
    }
}
