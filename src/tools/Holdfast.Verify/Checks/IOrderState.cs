namespace Holdfast.Verify;

/// <summary>What one or several keys hold, in a sequential model that histories are compared with.</summary>
internal interface IOrderState<TSelf>
    where TSelf : struct, IOrderState<TSelf>
{
    /// <summary>Before the first operation.</summary>
    static abstract TSelf Initial { get; }

    /// <summary>In how many ways an operation may find the keys: as they are, and where they have deadlines also as if they had ended before.</summary>
    int WaysTo(ClientOperation operation);

    /// <summary>Whether the operation, with the answer that it got, can happen in one of these ways, of which 0 is the first; and the state after it.</summary>
    bool TryApply(ClientOperation operation, int way, out TSelf next);
}
