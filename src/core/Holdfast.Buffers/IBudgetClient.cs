namespace Holdfast.Buffers;

/// <summary>The client behind a <see cref="Reservation"/>. Any thread calls its members.</summary>
public interface IBudgetClient : ITransferCounter
{
    /// <summary>Whether the memory stays reserved until the client sends or reads more.</summary>
    bool HoldsUpMemory { get; }

    /// <summary>Disconnects the client, because it has stalled while others wait for its memory.</summary>
    void Evict(BudgetShare share);
}

/// <summary>Shows whether a connection makes progress.</summary>
public interface ITransferCounter
{
    /// <summary>The bytes that the connection has sent and received. Any thread may read it.</summary>
    long TransferredBytes { get; }
}

/// <summary>A receiver of replies that counts them in the budget. The engine delays its large reads while the budget is used up.</summary>
public interface IBudgetedSink
{
    /// <summary>The reservation in <see cref="BufferBudget.Replies"/>; null while the replies are not counted.</summary>
    Reservation? ReplyMemory { get; }
}
