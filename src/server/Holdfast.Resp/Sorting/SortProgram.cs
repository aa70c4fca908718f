using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Sorting;

/// <summary>A SORT that reads other keys. It runs on a draft like a script, and has the same limits (docs/adr/0073).</summary>
/// <param name="server">The server of the client's engine.</param>
/// <param name="key">The stored name of the key to sort.</param>
/// <param name="options">The command's options.</param>
/// <param name="database">The database of the other keys.</param>
internal sealed class SortProgram(RespServer server, byte[] key, SortOptions options, int database) : IKeyProgram
{
    private List<byte[]?> _values = [];
    private int _stored;
    private byte[]? _error;

    /// <inheritdoc cref="SortRun.Misses"/>
    public KeyMissBatch? Misses { get; init; }

    /// <inheritdoc/>
    public long Cost { get; private set; }

    /// <inheritdoc/>
    public long ResultBytes { get; private set; }

    /// <inheritdoc/>
    public void Run(IKeyCopies copies)
    {
        Misses?.Clear();
        var budget = new ScriptBudget(server.ScriptHost.Limits, server.Clock, copies);
        try
        {
            Run(copies, budget);
        }
        catch (ScriptLimitException exceeded)
        {
            copies.GiveUp();
            _error = Encoding.UTF8.GetBytes($"ERR SORT runs as a script, and {exceeded.Message}; nothing was changed");
        }
        catch (RunDiscardedException)
        {
            // The engine runs it again, or has already replied.
        }

        Cost = budget.Cost;
    }

    /// <summary>Runs within a budget that it may share with a script.</summary>
    /// <exception cref="ScriptLimitException">It exceeded a limit.</exception>
    /// <exception cref="RunDiscardedException">It needs data that the run lacks, or was interrupted.</exception>
    public void Run(IKeyCopies copies, ScriptBudget budget)
    {
        (_values, _error, ResultBytes) = ([], null, 0);
        var run = new SortRun(copies, budget, options, database) { Misses = Misses };
        List<byte[]?> values = run.Sort(key);
        if (run.Error is null && options.Destination is { } destination)
        {
            run.Store(destination, values);
            _stored = values.Count;
        }
        else if (run.Error is null)
        {
            (_values, ResultBytes) = (values, run.ResultBytes);
        }

        _error = run.Error;
        run.ReleaseMemory();
    }

    /// <summary>Writes the reply of the last run.</summary>
    public void WriteResult(RespWriter writer)
    {
        if (_error is not null)
        {
            writer.Error(_error);
            return;
        }

        if (options.Destination is not null)
        {
            writer.Integer(_stored);
            return;
        }

        writer.Array(_values.Count);
        foreach (byte[]? value in _values)
        {
            if (value is null)
            {
                writer.Null();
            }
            else
            {
                writer.Bulk(value);
            }
        }
    }
}
