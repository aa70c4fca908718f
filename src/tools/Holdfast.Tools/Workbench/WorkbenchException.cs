namespace Holdfast.Workbench;

/// <summary>Why a benchmark or a verification failed. The command line has one exit status for each.</summary>
public enum WorkbenchFailure
{
    /// <summary>The run could not be completed, so it says nothing about the cluster's guarantees.</summary>
    Incomplete,

    /// <summary>An option has a value that can't be used.</summary>
    InvalidOption,

    /// <summary>No node could be reached.</summary>
    Unreachable,

    /// <summary>The cluster broke one of its guarantees.</summary>
    RuleBroken,
}

/// <summary>A benchmark or a verification failed. The message is meant for the user.</summary>
public sealed class WorkbenchException(string message, WorkbenchFailure failure = WorkbenchFailure.Incomplete) : Exception(message)
{
    public WorkbenchFailure Failure { get; } = failure;
}
