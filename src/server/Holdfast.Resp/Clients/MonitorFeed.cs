using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Clients;

/// <summary>Collects the commands of one engine's clients while any node has a monitor, and passes them on in batches.</summary>
internal sealed class MonitorFeed(MonitorList monitors, IRespClock clock)
{
    private const int BatchBytes = 256 * 1024;

    private readonly MonitorLines _lines = new();

    /// <summary>Records an authorized command that is about to be executed or queued.</summary>
    public void Record(RespSession session, CommandSpec spec, in RespCommand command)
    {
        monitors.OnCommand();
        if (monitors.IsOn)
        {
            Add(session, spec, command);
        }
    }

    /// <summary>Passes on the lines of a script or transaction, after those that were recorded before.</summary>
    public void Add(MonitorLines? lines)
    {
        if (lines is { Written.IsEmpty: false })
        {
            Flush();
            monitors.Deliver(lines.Written, isRemote: false);
        }
    }

    /// <summary>Passes on the recorded commands.</summary>
    public void Flush()
    {
        if (!_lines.Written.IsEmpty)
        {
            monitors.Deliver(_lines.Written, isRemote: false);
            _lines.Clear();
        }
    }

    private void Add(RespSession session, CommandSpec spec, in RespCommand command)
    {
        // As in Redis, queued commands appear at EXEC, and SELECT shows its new database.
        MonitorLines lines = _lines;
        if (session.Transaction is { Queue: { } queue } && spec.InTransaction != TransactionRule.AtOnce)
        {
            lines = queue.MonitorLines ??= new();
        }
        else if (spec.Name == "exec" && session.Transaction is { IsDoomed: false } transaction)
        {
            Add(transaction.Queue?.MonitorLines);
        }

        int database = spec.Name == "select" && IntegerText.TryParse(command[1], out long index) && index is >= 0 and < KeyDatabase.Count
            ? (int)index
            : session.Database;
        lines.Add(clock.UnixTimeMicroseconds, database, session.Client.RemoteAddress, spec, command);
        if (_lines.Written.Length >= BatchBytes)
        {
            Flush();
        }
    }
}
