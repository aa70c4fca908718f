using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Rights;

/// <summary>ACL DELUSER: removes users one after another, and counts those that existed.</summary>
internal sealed class UserRemovalReply(IReadOnlyList<UserChange> changes) : GatheredReply
{
    private int _next;
    private int _done;

    /// <summary>The value of the request for a change of a user.</summary>
    public static byte[] Encode(RespServer server, UserChange change) => JsonSerializer.SerializeToUtf8Bytes(
        change with
        {
            AskedMs = server.Clock.UnixTimeMicroseconds / 1000,
            SessionKey = RandomNumberGenerator.GetBytes(SecretText.RandomBytes),
        },
        UserJson.Default.UserChange);

    /// <summary>Requests the next removal.</summary>
    public void Start(RespSession session)
    {
        byte[] change = Encode(session.Server, changes[_next++]);
        Outstanding++;
        session.Send(new Request { Operation = Operation.SetUser, Value = change, Id = RequestId.Of(Number, _next) });
    }

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => fault == FaultCode.NotFound;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        bool isDone = reply.Fault == FaultCode.None;
        _done += isDone ? 1 : 0;
        if (isDone)
        {
            session.Server.Access.Note(RequestAudit.Describe(changes[part - 1]), session.Login, AccessEvent.IsDone);
        }

        return isDone;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        if (_next < changes.Count)
        {
            Start(session);
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => writer.Integer(_done);
}
