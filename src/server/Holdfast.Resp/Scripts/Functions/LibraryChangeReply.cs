using System.Text;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>The reply to a change of the libraries. Where somebody else changed them meanwhile, it is worked out anew.</summary>
/// <param name="change">The change.</param>
/// <param name="plan">Works it out on what there is now.</param>
/// <param name="name">What is answered; null for OK.</param>
internal sealed class LibraryChangeReply(LibraryChange change, Func<FunctionStore, LibraryChange> plan, Func<LibraryChange, string>? name)
    : GatheredReply
{
    private LibraryChange _change = change;
    private bool _isDone;

    /// <summary>Asks for the change.</summary>
    public void Start(RespSession session)
    {
        Outstanding++;
        session.Send(new Request { Operation = Operation.SetLibraries, Value = JsonSerializer.SerializeToUtf8Bytes(_change, LibraryJson.Default.LibraryChange), Id = RequestId.Of(Number, 0) });
    }

    /// <inheritdoc/>
    public override Deed? Describe(CommandSpec spec) => RequestAudit.Describe(_change);

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => fault == FaultCode.ConditionFailed;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        _isDone = reply.Fault == FaultCode.None;
        return _isDone;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        if (_isDone)
        {
            return;
        }

        try
        {
            _change = plan(session.Server.Functions);
            Start(session);
        }
        catch (FunctionRefusedException refusal)
        {
            Fail(Encoding.Latin1.GetBytes($"ERR {refusal.Message}"));
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (name is null)
        {
            writer.Ok();
        }
        else
        {
            writer.Bulk(name(_change));
        }
    }
}
