using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>
/// The logs of a data directory, one for each engine, each in the folder of its lane. There are two runs of lanes, so that the logs for another number of engines
/// can be written beside those in use.
/// </summary>
public static class LogFolders
{
    /// <summary>The first lane of the second run.</summary>
    public const uint SecondRun = EngineIndex.MaxEngines;

    private const int MostBatchBytes = 4 << 20;

    /// <summary>The folders of all lanes.</summary>
    internal static IEnumerable<string> All => Enumerable.Range(0, 2 * EngineIndex.MaxEngines).Select(static lane => new LogOptions { Incarnation = default, Lane = (uint)lane }.Folder);

    /// <summary>The bytes of the files of a log.</summary>
    public static long BytesOf(IDisk disk, LogOptions log) => disk.List(log.Folder).Sum(name =>
    {
        using IDiskFile file = disk.Open($"{log.Folder}/{name}");
        return file.Length;
    });

    /// <summary>Deletes all logs but some.</summary>
    public static void DeleteOthers(IDisk disk, IReadOnlyList<LogOptions> kept)
    {
        foreach (string folder in All.Except(kept.Select(static log => log.Folder)))
        {
            IReadOnlyList<string> names = disk.List(folder);
            foreach (string name in names)
            {
                disk.Delete($"{folder}/{name}");
            }

            if (names.Count > 0)
            {
                disk.SyncFolder(folder);
            }
        }
    }

    /// <summary>
    /// Writes the records of some logs to others, durably, each group's in their order. Each of those has a batch afterwards, so that one that is gone can be told
    /// from one that nothing was written to.
    /// </summary>
    /// <param name="disk">The directory.</param>
    /// <param name="from">The logs that are read. They stay.</param>
    /// <param name="to">The logs that are written, which hold no records yet.</param>
    /// <param name="placeOf">Which of those takes a group.</param>
    /// <returns>How many batches there were, and are; null when a log is gone or can't be trusted.</returns>
    /// <exception cref="DiskException">The disk failed or is full.</exception>
    public static (ulong Read, ulong Written)? Copy(IDisk disk, IReadOnlyList<LogOptions> from, IReadOnlyList<LogOptions> to, Func<GroupId, int> placeOf)
    {
        using var copier = new Copier(disk, placeOf);
        if (!to.All(copier.TryOpen))
        {
            return null;
        }

        ulong read = 0;
        foreach (LogOptions options in from)
        {
            RecoveredLog recovered = WriteAheadLog.Recover(disk, options, copier);
            using WriteAheadLog? log = recovered.Log;
            if (recovered.Verdict is not (LogVerdict.Clean or LogVerdict.TailCut) || log is not { CompletedThrough: > 0 })
            {
                return null;
            }

            read += log.CompletedThrough;
        }

        return (read, copier.Finish());
    }

    private sealed class Copier(IDisk disk, Func<GroupId, int> placeOf) : IRecordVisitor, IDisposable
    {
        private readonly List<WriteAheadLog> _logs = [];

        public bool TryOpen(LogOptions options)
        {
            RecoveredLog recovered = WriteAheadLog.Recover(disk, options, this);
            if (recovered.Log is { } log)
            {
                _logs.Add(log);
            }

            return recovered.Verdict is not (LogVerdict.Refused or LogVerdict.Damaged);
        }

        public void State(GroupId group, ReadOnlySpan<byte> payload) => LogOf(group).AppendState(group, payload);

        public void Entries(GroupId group, LogIndex first, LogIndex last, ReadOnlyMemory<byte> payload, RecordPlace place) =>
            LogOf(group).AppendEntries(group, first, last, payload.Span);

        public void Forgotten(GroupId group) => LogOf(group).Forget(group);

        public void AllForgotten() => _logs.ForEach(static log => log.ForgetAll());

        public ulong Finish()
        {
            ulong written = 0;
            foreach (WriteAheadLog log in _logs)
            {
                log.Begin();
                Write(log, log.TakeBatch());
                Write(log, log.TakeSeal());
                written += log.CompletedThrough;
            }

            return written;
        }

        public void Dispose() => _logs.ForEach(static log => log.Dispose());

        private WriteAheadLog LogOf(GroupId group)
        {
            WriteAheadLog log = _logs[placeOf(group)];
            if (log.PendingBytes >= Math.Min(MostBatchBytes, log.SegmentBytes / 4))
            {
                Write(log, log.TakeBatch());
            }

            return log;
        }

        private void Write(WriteAheadLog log, LogBatch? batch)
        {
            if (batch is not null)
            {
                batch.Execute(disk);
                log.Complete(batch);
            }
        }
    }
}
