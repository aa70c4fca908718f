using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>The session to which a <see cref="PipelinedSession"/> sends its requests. A refusal arrives like any other reply.</summary>
internal interface IPipelineTarget : IRequestSession
{
    RequestBuffers Buffers { get; }

    PlantedBugs Bugs { get; }

    /// <summary>The cluster's feature level.</summary>
    uint FeatureLevel { get; }

    /// <summary>The owners of the slots; null until the node knows its cluster.</summary>
    SlotLayout? Layout { get; }

    PartitionBy PartitionBy { get; }

    /// <inheritdoc cref="EngineSession.IsWithdrawing"/>
    bool IsWithdrawing { get; set; }

    /// <inheritdoc cref="ReplyPacer.TakeWaiting"/>
    byte[][] TakeDelayed();

    /// <summary>The deadline of a request that is to be held behind so many bytes; null if this has refused it.</summary>
    long? Admit(in Request request, long heldBytes);

    /// <summary>The timeout with which a held request would be sent now; null if this has refused it as late.</summary>
    uint? TimeoutOf(in Request request, Route route, long deadlineMicros);
}
