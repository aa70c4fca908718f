using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Data.PubSub;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// A transaction's messages travel with its decision. The home partition replies to that when all nodes have the messages, so the other
/// partitions keep their locks until then (docs/adr/0075).
/// </summary>
internal static class DecisionMessages
{
    /// <summary>The messages of a transaction, or of the members of its round in their order; none if it is going to fail.</summary>
    public static ReadOnlySpan<byte> Of(Transaction transaction)
    {
        if (transaction.Round is not { } round)
        {
            return Publishes(transaction) ? transaction.Request.Decode().Messages : default;
        }

        ArrayBufferWriter<byte>? messages = null;
        foreach (Transaction member in round.Members)
        {
            if (Publishes(member))
            {
                (messages ??= new()).Write(member.Request.Decode().Messages);
            }
        }

        return messages is null ? default : messages.WrittenSpan;
    }

    /// <summary>Removes the receivers from the reply to a decision, and keeps them for the replies to the clients.</summary>
    public static Reply TakeReceivers(Transaction transaction, Reply reply)
    {
        if (reply.Fault != FaultCode.None || (transaction.Round is null && Of(transaction).IsEmpty))
        {
            return reply;
        }

        IReadOnlyList<Transaction> clients = transaction.Clients;
        for (int i = clients.Count - 1; i >= 0; i--)
        {
            if (Publishes(clients[i]))
            {
                Request request = clients[i].Request.Decode();
                byte[] receivers = reply.Payload[^BatchMessages.ReceiverBytes(request.Messages)..].ToArray();
                clients[i].Receivers = receivers;
                reply.Payload = reply.Payload[..^receivers.Length];

                // The home partition doesn't know which of a round's messages belong to which member.
                if (transaction.Round is not null && (reply.Flags & ReplyFlags.Found) == ReplyFlags.None)
                {
                    transaction.Home.Messages?.Receivers.Add(request.Session, receivers);
                }
            }
        }

        return reply;
    }

    /// <summary>Adds the receivers to a client's reply, if that is successful.</summary>
    public static Reply AddReceivers(Transaction client, Reply reply, CommitPublisher publisher)
    {
        if (!client.HasMessages || reply.Fault != FaultCode.None)
        {
            return reply;
        }

        Request request = client.Request.Decode();
        var origin = new MessageOrigin(client.Home.Group.Partition, client.Home.AppliedTerm);
        byte[] receivers = client.Receivers
            ?? publisher.ReceiversOfRetry(client.Home.Messages?.Receivers, request.Session, request.Messages, origin);
        return BatchMessages.WithReceivers(reply, receivers);
    }

    private static bool Publishes(Transaction transaction) => transaction.HasMessages && !Fails(transaction);

    // A run on a draft that fails is committed too, without changes.
    private static bool Fails(Transaction transaction) => !transaction.Failure.IsEmpty
        || (Reply.TryRead(transaction.Computed.Span, out Reply computed, out _) == OperationStatus.Done
            && computed.Fault != FaultCode.None);
}
