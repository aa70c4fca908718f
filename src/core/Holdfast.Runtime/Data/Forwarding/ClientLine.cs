namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>The forwarded requests of one client to one partition that have no reply yet, in the order sent.</summary>
internal sealed class ClientLine
{
    private Forwarded? _last;
    private (ulong Session, ulong Sequence) _lastNumber;

    /// <summary>The oldest request.</summary>
    public Forwarded? First { get; private set; }

    /// <summary>The newest write.</summary>
    public Forwarded? LastWrite { get; private set; }

    /// <summary>The last <see cref="Forwarded.Retry"/> in which a write of this client was applied for the first time.</summary>
    public int RetryOfFreshWrite { get; set; }

    /// <summary>The order of the last write that was applied while an earlier read had no reply. Such a read may have seen it.</summary>
    public ulong LastEarlyWrite { get; set; }

    /// <summary>Whether the client has sent no write in the node's session after this one, answered or not.</summary>
    public bool IsLastInSession(Forwarded write) => _lastNumber == (write.Session, write.Sequence);

    /// <summary>Adds a request that is being sent for the first time.</summary>
    public void Append(Forwarded request)
    {
        request.Line = this;
        request.Earlier = _last;
        _last?.Later = request;
        _last = request;
        First ??= request;
        LastWrite = request.IsWrite ? request : LastWrite;
        request.Predecessor = _lastNumber;
        _lastNumber = request.Kind == ForwardKind.InSession ? (request.Session, request.Sequence) : _lastNumber;
    }

    /// <summary>Removes a request that has its final reply.</summary>
    public void Remove(Forwarded request)
    {
        if (LastWrite == request)
        {
            LastWrite = request.EarlierWrite;
        }

        First = First == request ? request.Later : First;
        _last = _last == request ? request.Earlier : _last;
        request.Earlier?.Later = request.Later;
        request.Later?.Earlier = request.Earlier;
    }
}
