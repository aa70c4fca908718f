using System.Buffers;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Transactions;

/// <summary>A queued PUBLISH or SPUBLISH, and its place.</summary>
/// <param name="Index">How many commands come before it.</param>
/// <param name="Scripts">How many of them are scripts.</param>
/// <param name="Command">The command.</param>
internal readonly record struct QueuedMessage(int Index, int Scripts, KeptCommand Command)
{
    /// <summary>Encodes its request.</summary>
    public void Write(IBufferWriter<byte> output)
    {
        RespCommand command = Command.Command;
        PubSubCommands.RequestFor(command, Command.Spec.Channels!.Value.Kind).Write(output);
    }
}

/// <summary>The messages that travel with a transaction's commit, which publishes them in commit order (docs/adr/0075).</summary>
internal sealed class QueuedMessages
{
    private readonly List<QueuedMessage> _messages = [];
    private bool _isClosed;

    /// <summary>The messages, in their order.</summary>
    public IReadOnlyList<QueuedMessage> All => _messages;

    /// <summary>The number of receivers of each message, once the commit has published them; else empty.</summary>
    public List<long> Receivers { get; } = [];

    /// <summary>Looks at a command that is not part of the batch, and keeps it if it is a message.</summary>
    public void Add(int index, int scripts, KeptCommand command)
    {
        CommandSpec spec = command.Spec;
        bool isMessage = spec.Channels is { IsFirstAlone: true };

        // These take effect or fail after the commit, and later messages must follow them.
        _isClosed |= spec.IsForListeners || spec.InTransaction == TransactionRule.ChangesAll;
        if (isMessage && !_isClosed)
        {
            _messages.Add(new QueuedMessage(index, scripts, command));
        }
    }

    /// <summary>The messages as <see cref="Request.Messages"/>.</summary>
    public ReadOnlySpan<byte> Encode()
    {
        var requests = new ArrayBufferWriter<byte>();
        _messages.ForEach(message => message.Write(requests));
        return requests.WrittenSpan;
    }

    /// <summary>Reads the receivers from the last items of the batch's reply.</summary>
    public void ReadReceivers(ReadOnlySpan<byte> items)
    {
        for (items = items[^(_messages.Count * BatchItem.HeaderBytes)..]; BatchItem.TryRead(ref items, out BatchItem item);)
        {
            Receivers.Add(item.Number);
        }
    }
}
