using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Keys;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Transactions;

/// <summary>
/// WATCH: gets the revision of each key, or its <see cref="AbsenceMark"/> if it doesn't exist. If that fails for one key, none is watched.
/// </summary>
internal sealed class WatchReading(Transaction transaction, byte[][] keys) : GatheredReply
{
    private readonly (bool Exists, Revision Revision)[] _states = new (bool, Revision)[keys.Length];
    private int _sent;

    /// <summary>Asks for the first keys.</summary>
    public void Start(RespSession session) => SendWindow(session);

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        bool exists = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None;
        _states[part] = (exists, reply.Revision);
        if (!exists && reply.Number == AbsenceMark.IsNeeded && !Failed)
        {
            Send(session, part, Operation.MarkAbsent, argument: 0);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        SendWindow(session);
        if (Outstanding > 0)
        {
            return;
        }

        for (int i = 0; i < keys.Length; i++)
        {
            transaction.Watch(keys[i], _states[i].Exists, _states[i].Revision);
        }

        transaction.EndWatch();
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Ok();

    private void SendWindow(RespSession session)
    {
        while (_sent < keys.Length && Outstanding < KeyScatter.Window)
        {
            Send(session, _sent++, Operation.Measure, AbsenceMark.Argument);
        }
    }

    private void Send(RespSession session, int part, Operation operation, long argument)
    {
        Outstanding++;
        var request = new Request { Operation = operation, Key = keys[part], Argument = argument, Id = RequestId.Of(Number, part) };
        session.Send(request, mayBeStale: false);
    }
}
