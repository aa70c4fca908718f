using System.Globalization;

namespace Holdfast.Resp.Saving;

/// <summary>Keeps the RDB file in the node's directory current, if there is one. One save runs at a time. Thread-safe.</summary>
/// <param name="server">The server of the first engine.</param>
/// <param name="files">Access to the RDB file.</param>
/// <param name="post">Runs work on the first engine's thread.</param>
public sealed class DumpSaver(RespServer server, IRedisFiles files, Action<Action> post)
{
    private const long RetrySeconds = 5;

    private readonly Lock _lock = new();
    private DumpStatus? _status = StatusOf(files);
    private Task<string?> _running = Task.FromResult<string?>(null);
    private volatile IReadOnlyList<(int Seconds, int Changes)> _savePoints = files.SavePoints;

    /// <inheritdoc cref="IRedisFiles.HasAppendOnlyFile"/>
    internal bool HasAppendOnlyFile => files.HasAppendOnlyFile;

    /// <summary>The value of CONFIG GET save: the rules that are in effect.</summary>
    internal string Rules => files.OwnsDump
        ? string.Join(' ', _savePoints.Select(static point => FormattableString.Invariant($"{point.Seconds} {point.Changes}")))
        : "";

    private long NowSeconds => server.Clock.UnixTimeMicroseconds / 1_000_000;

    /// <summary>Starts a save if a save point is due. Called periodically on the first engine's thread.</summary>
    public void Poll()
    {
        if (Volatile.Read(ref _status) is not { IsSaving: false } status || server.Gate.PartitionCount == 0
            || server.Cluster.Latest.IsLoading || (status.HasFailed && NowSeconds - status.StartedSeconds < RetrySeconds))
        {
            return;
        }

        (long seconds, long changes) = (NowSeconds - status.SavedSeconds, status.ChangesAt(server));
        if (_savePoints.Any(point => seconds >= point.Seconds && changes >= point.Changes) && files.OwnsDump)
        {
            TryStart(out _);
        }
    }

    /// <summary>Returns the action for CONFIG SET save; null if the rules are malformed, or there is no file to apply them to.</summary>
    internal Action? PlanRules(string text)
    {
        static int Parse(string word) => int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : -1;
        int[] numbers = [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];
        return numbers.Length % 2 == 1 || numbers.Contains(-1) || (numbers.Length > 0 && !files.OwnsDump)
            ? null
            : () => _savePoints = [.. numbers.Chunk(2).Select(static pair => (pair[0], pair[1]))];
    }

    /// <summary>Returns null until a file has been seen. After that, saving continues even if a backup job moves the file away.</summary>
    internal DumpStatus? FindStatus()
    {
        lock (_lock)
        {
            return _status ??= StatusOf(files);
        }
    }

    /// <summary>Starts a save unless one is in progress. The task of the running save returns its error message, or null.</summary>
    internal bool TryStart(out Task<string?> running)
    {
        lock (_lock)
        {
            bool starts = !_status!.IsSaving;
            if (starts)
            {
                _status = _status with { IsSaving = true, StartedSeconds = NowSeconds };
                _running = Task.Run(SaveAsync);
            }

            running = _running;
            return starts;
        }
    }

    /// <summary>Saves as soon as no other save is in progress.</summary>
    internal async Task<string?> SaveNextAsync()
    {
        Task<string?> running;
        while (!TryStart(out running))
        {
            await running;
        }

        return await running;
    }

    // The file may lack writes from before this start, so begin with one unsaved change.
    private static DumpStatus? StatusOf(IRedisFiles files) =>
        files.FindDumpTime() is { } written ? new DumpStatus(written.ToUnixTimeSeconds(), SavedWrites: -1) : null;

    private async Task<string?> SaveAsync()
    {
        using var reader = new DumpReader(server, post);
        string? error = null;
        try
        {
            await files.ReplaceDumpAsync(reader.ReadAsync());
        }
        catch (IOException failure)
        {
            error = $"saving failed: {failure.Message}";
        }
        catch (Exception failure) when (server.Incidents.CanContain(failure))
        {
            server.Incidents.InternalError("saving the RDB file", failure);
            error = "saving failed because of an internal error; see the node's log";
        }

        lock (_lock)
        {
            DumpStatus ended = _status! with { IsSaving = false, HasFailed = error is not null };
            ended = ended with { LastDurationSeconds = NowSeconds - ended.StartedSeconds };
            _status = error is null ? ended with { SavedSeconds = NowSeconds, SavedWrites = reader.AppliedWrites } : ended;
        }

        return error;
    }
}

/// <summary>The state of the RDB file, for LASTSAVE and INFO.</summary>
/// <param name="SavedSeconds">The Unix time of the last successful save.</param>
/// <param name="SavedWrites">How many writes the node had applied when that save started.</param>
internal sealed record DumpStatus(long SavedSeconds, long SavedWrites)
{
    public bool IsSaving { get; init; }

    public bool HasFailed { get; init; }

    /// <summary>The Unix time at which the latest save began.</summary>
    public long StartedSeconds { get; init; }

    public long LastDurationSeconds { get; init; } = -1;

    /// <summary>The writes since the last save. Called on the server's thread.</summary>
    public long ChangesAt(RespServer server) => Math.Max(0, (server.Identity.Memory?.AppliedWrites ?? 0) - SavedWrites);
}
