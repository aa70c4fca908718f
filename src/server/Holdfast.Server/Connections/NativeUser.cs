using System.Buffers;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Net.Loop;

namespace Holdfast.Server.Connections;

/// <summary>For whom a native client asks, and what of its requests and their answers that user may have.</summary>
/// <param name="access">Who may do what.</param>
/// <param name="gate">Knows how far the node has started.</param>
/// <param name="connection">That of the client.</param>
/// <param name="submit">Asks the store.</param>
/// <param name="submitDeletion">The same for a flush or a step of a deletion by prefix.</param>
internal sealed class NativeUser(
    AccessControl access, IRequestGate gate, LoopConnection connection, Action<ReadOnlySpan<byte>> submit,
    Action<ReadOnlySpan<byte>> submitDeletion)
{
    private static readonly User WithoutRights = new(User.DefaultName);

    private readonly Caller _caller = Caller.Of(connection.RemoteEndPoint, "native", connection.ClientCertificate);
    private readonly ReadablePages _pages = new(submit);
    private readonly Dictionary<ulong, (Login By, Deed Deed)> _audited = [];
    private UserMeter _connectedAs = UserMeter.Unlimited;
    private Login? _login;

    /// <summary>Whether a request may pass as it is.</summary>
    public bool Lets(in Request request) =>
        Current is { IsUnchecked: true, IsOutsider: false }
        && request.Operation is not (Operation.LogIn or Operation.Layout or Operation.Clear or Operation.Flush)
        && RequestAudit.Describe(request) is null && !ReadablePages.MayBeEmpty(request) && !IsUnawareOfResize(request);

    /// <summary>Whether replies may pass as they are.</summary>
    public bool LetsReplies => Current is { IsUnchecked: true } && _audited.Count == 0 && _pages.IsIdle;

    private Login? Current
    {
        get
        {
            if (_login is null || !access.IsCurrent(_login))
            {
                Become(_login is null ? access.Begin(_caller) : access.Renew(_login));
            }

            return _login;
        }
    }

    /// <summary>Asks the store, or answers by itself; true when the store will answer.</summary>
    public bool TrySubmit(in Request request, ReadOnlySpan<byte> encoded, IBufferWriter<byte> output)
    {
        if (gate.PartitionCount == 0
            && (request.Operation is Operation.LogIn or Operation.Layout || Current is not { IsNobody: false, IsProvisional: false }))
        {
            Answer(request.Id, new Fault(FaultCode.Starting, Outcome.NotApplied,
                "the node is starting and has not loaded the cluster's users yet"), output);
        }
        else if (Current is not { } login)
        {
            Answer(request.Id, new Fault(FaultCode.LoginRequired, Outcome.NotApplied, "the login is no longer valid"), output);
        }
        else if (request.Operation == Operation.LogIn)
        {
            LogIn(request, output);
        }
        else if (request.Operation == Operation.Layout && !login.IsNobody)
        {
            // Every user who lists, counts or watches needs it, and it shows no data.
            new Reply { Id = request.Id, Payload = gate.Layout!.ToBytes() }.Write(output);
        }
        else if (RequestRights.Refuse(login, request, access.Clock.MonotonicMs) is { } refusal)
        {
            if (refusal.Code == FaultCode.Forbidden)
            {
                access.Refused(login, "command", RequestRights.RefusedCommand(login.User, request));
            }

            Answer(request.Id, refusal, output);
        }
        else if (IsUnawareOfResize(request))
        {
            Answer(request.Id, new Fault(FaultCode.Unsupported, Outcome.NotApplied,
                "after a resize, listings, counts, deletions by prefix and watches need a client of 0.5.0 or later"), output);
        }
        else if (RequestAudit.Describe(request) is { } deed)
        {
            _audited[request.Id] = (login, deed);
            Submit(request, encoded);
            return true;
        }
        else if (ReadablePages.MayBeEmpty(request) || ReadablePages.NeedsFilter(login.User, request))
        {
            _pages.Ask(login.User, request);
            return true;
        }
        else
        {
            Submit(request, encoded);
            return true;
        }

        return false;
    }

    /// <summary>Gives out an answer of the store as the user may see it; false when it is still to come.</summary>
    public bool TryShow(Reply reply, IBufferWriter<byte> output)
    {
        if (_audited.Remove(reply.Id, out (Login By, Deed Deed) audited))
        {
            access.Note(audited.Deed, audited.By, reply.Fault == FaultCode.None ? AccessEvent.IsDone : reply.Fault.Name());
        }

        User user = _login?.User ?? WithoutRights;
        _login?.Meter.Count(reply.Payload.Length, access.Clock.MonotonicMs);
        return _pages.TryShow(user, reply, output);
    }

    /// <summary>If a login has an unchecked short password, starts the check, and resumes the connection when it has ended.</summary>
    public bool BeginsPasswordCheck(in Request login) =>
        access.TryBeginPasswordCheck(NameIn(login), login.Value, () => connection.Post(new LoopWork(connection.Resume)));

    /// <summary>The client is gone.</summary>
    public void Leave() => _connectedAs.Disconnect();

    /// <summary>A partition would reply <see cref="FaultCode.Moved"/>, which a watch of 0.4.0 retries silently and forever.</summary>
    private bool IsUnawareOfResize(in Request request) =>
        request is { Operation: Operation.Changes or Operation.List or Operation.Count or Operation.Clear, SlotVersion: null }
        && gate.Layout is { HasChanged: true };

    private void Submit(in Request request, ReadOnlySpan<byte> encoded) =>
        (request.Operation is Operation.Clear or Operation.Flush ? submitDeletion : submit)(encoded);

    private void LogIn(in Request request, IBufferWriter<byte> output)
    {
        if (access.LogIn(NameIn(request), request.Value, _caller) is not { } login)
        {
            Answer(request.Id, new Fault(FaultCode.LoginRequired, Outcome.NotApplied,
                access.IsAmbiguous(NameIn(request), request.Value)
                    ? "several users have this secret, so the login needs a user name"
                    : "invalid user name or secret, or the user is disabled"), output);
        }
        else if (!Become(login))
        {
            Answer(request.Id, new Fault(FaultCode.TooManyRequests, Outcome.NotApplied,
                $"user '{login.User.Name}' has reached its connection limit"), output);
        }
        else
        {
            new Reply { Id = request.Id, Outcome = Outcome.Done }.Write(output);
        }
    }

    private bool Become(Login? login)
    {
        UserMeter meter = login?.Meter ?? UserMeter.Unlimited;
        if (meter != _connectedAs)
        {
            if (!meter.TryConnect())
            {
                return false;
            }

            _connectedAs.Disconnect();
            _connectedAs = meter;
        }

        _login = login;
        return true;
    }

    private static string? NameIn(in Request login) => login.Key.IsEmpty ? null : Encoding.UTF8.GetString(login.Key);

    private static void Answer(ulong id, in Fault fault, IBufferWriter<byte> output) => new Reply
    {
        Id = id,
        Fault = fault.Code,
        Outcome = fault.Outcome,
        RetryAfterMs = fault.RetryAfterMs,
        Payload = Encoding.UTF8.GetBytes(fault.Detail),
    }.Write(output);
}
