using System.Globalization;
using Google.Protobuf;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>
/// Gives a directory a log for each engine that its node is started with (docs/adr/0048). The manifest names the logs that count, so after a crash at any point
/// those from before count, or the new ones, whole.
/// </summary>
internal static class EngineLogs
{
    /// <summary>The first format of a directory that may have several logs. A program that would read only the first refuses it.</summary>
    internal const uint FormatWithLanes = 12;

    /// <summary>The logs that a manifest names, in the order of their engines.</summary>
    public static LogOptions[] Of(Manifest manifest, LogOptions first) => Of(manifest.Lanes ?? new LogLanes { Count = 1 }, first);

    /// <summary>The engine, of so many, that has what is stored under a number.</summary>
    public static int EngineOf(Manifest manifest, int engines, GroupId stored) =>
        new EngineIndex(0, engines).EngineOf(StoredGroup.GroupOf(stored), (int)(manifest.Formation?.Settings.Partitions ?? 0));

    /// <summary>Deals the logs out anew where there are not as many as are wished for. Returns why they stay as they are, where an operator should know.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static string? Deal(IDisk disk, Manifest manifest, EngineOptions options, LogOptions first)
    {
        LogOptions[] present = Of(manifest, first);
        bool isNew = manifest.Formation is null;
        if (present.Length == options.Engines && (!isNew || present.Length == 1))
        {
            return null;
        }

        string? hindrance = isNew ? Begin(disk, manifest, options.Engines, first) : Copy(disk, manifest, present, options.Engines, first);
        return hindrance is null ? null : string.Create(CultureInfo.InvariantCulture,
            $"--engines asks for {options.Engines} engines (partition threads), but the node runs {present.Length}: {hindrance}");
    }

    /// <summary>Deletes the logs that count no more, or never did. After those that count were read.</summary>
    public static void ClearUp(IDisk disk, Manifest manifest, IReadOnlyList<LogOptions> logs)
    {
        if (manifest.Format >= FormatWithLanes)
        {
            LogFolders.DeleteOthers(disk, logs);
        }
    }

    private static LogOptions[] Of(LogLanes lanes, LogOptions first) => [.. Enumerable.Range(0, (int)lanes.Count).Select(engine => first with { Lane = lanes.First + (uint)engine })];

    /// <summary>No group has begun, so there is nothing to copy, and nobody knows how far the logs were.</summary>
    private static string? Begin(IDisk disk, Manifest manifest, int engines, LogOptions first)
    {
        var lanes = new LogLanes { Count = (uint)engines };
        if (LogFolders.Copy(disk, [], Of(lanes, first), static _ => 0) is null)
        {
            return "a log can't be read";
        }

        manifest.Mark = null;
        Name(disk, manifest, lanes);
        return null;
    }

    private static string? Copy(IDisk disk, Manifest manifest, LogOptions[] present, int engines, LogOptions first)
    {
        if (!Array.TrueForAll(present, log => LogFolders.BytesOf(disk, log) > 0))
        {
            return "changing the number of engines requires copying the log, "
                + "but an empty log can't be copied; restart the node to try again";
        }

        LogFolders.DeleteOthers(disk, present);
        long needed = present.Sum(log => LogFolders.BytesOf(disk, log)) + (2 * engines * first.SegmentBytes);
        if (disk.FreeBytes < needed)
        {
            return string.Create(CultureInfo.InvariantCulture,
                $"changing the number of engines requires copying the log, "
                    + $"which needs {(needed >> 20) + 1} MiB of free disk space at startup");
        }

        var lanes = new LogLanes { First = present[0].Lane == 0 ? LogFolders.SecondRun : 0, Count = (uint)engines };
        if (LogFolders.Copy(disk, present, Of(lanes, first), stored => EngineOf(manifest, engines, stored)) is not var (read, written))
        {
            return "a log can't be read";
        }

        // Other nodes tell an older copy by its batches: there are as many as before.
        manifest.Skipped = Math.Max(manifest.Skipped + read, written) - written;
        Name(disk, manifest, lanes);
        return null;
    }

    private static void Name(IDisk disk, Manifest manifest, LogLanes lanes)
    {
        manifest.Lanes = lanes;
        manifest.Format = Math.Max(manifest.Format, FormatWithLanes);
        ManifestStore.Write(manifest.ToByteArray()).Execute(disk);
    }
}
