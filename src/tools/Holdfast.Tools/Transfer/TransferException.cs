namespace Holdfast.Transfer;

/// <summary>The kind of cause that stopped an import, an export or a migration.</summary>
internal enum TransferFailure
{
    /// <summary>The data or the state of a server doesn't allow it.</summary>
    Failed,

    /// <summary>The caller's arguments contradict each other.</summary>
    InvalidArguments,

    /// <summary>A server is unreachable or refuses requests.</summary>
    Unavailable,
}

/// <summary>An import, an export or a migration can't continue. The message is written for the operator.</summary>
internal sealed class TransferException(string message, TransferFailure failure = TransferFailure.Failed) : Exception(message)
{
    public TransferFailure Failure => failure;
}
