using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.PubSub;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>The messages of a round's scripts, in the order in which the scripts ran. They travel with the round's commit.</summary>
internal sealed class RoundMessages(ScriptServices services)
{
    private readonly ArrayBufferWriter<byte> _requests = new();
    private readonly List<(IKeyProgram Script, int ReceiverBytes)> _scripts = [];
    private int _acceptedBytes;

    /// <summary>The messages of the accepted scripts; see <see cref="Request.Messages"/>.</summary>
    public ReadOnlySpan<byte> Requests => _requests.WrittenSpan[.._acceptedBytes];

    /// <summary>Takes the messages of the last script, and returns their size. If it is not accepted, no other script follows.</summary>
    public int Take(IKeyProgram script)
    {
        if (!services.Options.Bugs.PublishesAfterReply)
        {
            script.MoveMessages(_requests);
        }

        return _requests.WrittenCount - _acceptedBytes;
    }

    /// <summary>Makes the messages that were taken last part of the commit. Returns whether there were any.</summary>
    public bool Accept(IKeyProgram script)
    {
        if (_requests.WrittenCount == _acceptedBytes)
        {
            return false;
        }

        _scripts.Add((script, BatchMessages.ReceiverBytes(_requests.WrittenSpan[_acceptedBytes..])));
        _acceptedBytes = _requests.WrittenCount;
        return true;
    }

    /// <summary>Gives each script the receivers of its messages, from the last items of the commit's reply.</summary>
    public void ReportReceivers(ReadOnlySpan<byte> items)
    {
        items = items[^BatchMessages.ReceiverBytes(Requests)..];
        foreach ((IKeyProgram script, int bytes) in _scripts)
        {
            script.OnPublished(items[..bytes]);
            items = items[bytes..];
        }
    }
}
