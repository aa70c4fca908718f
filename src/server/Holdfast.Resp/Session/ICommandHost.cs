using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Tracking;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp;

/// <summary>What transactions and scripts need from their session: its command handlers, and the tracking of the keys they use.</summary>
internal interface ICommandHost
{
    /// <summary>The client's tracking state; null while tracking is off.</summary>
    TrackingClient? Tracking { get; }

    /// <inheritdoc cref="IReplySink.IsPipelined"/>
    bool IsPipelined { get; }

    /// <summary>Calls a command's handler, with no checks.</summary>
    void InvokeHandler(CommandSpec spec, in RespCommand command);

    /// <summary>Calls a command's <see cref="CommandSpec.OnQueued"/>, if it has one.</summary>
    void OnQueued(CommandSpec spec, in RespCommand command);

    /// <summary>Starts an EXEC that runs on a draft.</summary>
    void StartTransaction(TransactionReply reply);

    /// <summary>Executes an authorized command as if the client had just sent it.</summary>
    void Execute(CommandSpec spec, in RespCommand command);

    /// <summary>Sends EXEC's batch, and keeps later commands behind it if it spans partitions.</summary>
    void SendBatch(Request batch, bool isOverPartitions);
}
