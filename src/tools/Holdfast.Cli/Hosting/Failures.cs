using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer;
using Holdfast.Workbench;

namespace Holdfast.Cli.Hosting;

/// <summary>The program was called in a way that it does not understand: exit status 2.</summary>
internal sealed class UsageException(string message) : Exception(message);

/// <summary>The operation failed: exit status 1, unless it was the cluster's doing.</summary>
internal sealed class CommandFailedException(string message, int status = ExitStatus.Failed) : Exception(message)
{
    /// <summary>What the program ends with.</summary>
    public int Status { get; } = status;
}

/// <summary>The exit statuses of the contract.</summary>
internal static class ExitStatus
{
    public const int Done = 0;
    public const int Failed = 1;
    public const int Usage = 2;
    public const int Refused = 3;

    /// <summary>The cluster broke a rule that it promises to keep.</summary>
    public const int Broken = 4;

    /// <summary>The exit status of a failed import, export or migration.</summary>
    public static int Of(TransferFailure failure) => failure switch
    {
        TransferFailure.InvalidArguments => Usage,
        TransferFailure.Unavailable => Refused,
        _ => Failed,
    };

    /// <summary>What a call's failure ends with: what the key holds is no fault of the cluster's, and scripts tell the two apart.</summary>
    public static int Of(HoldfastException failure) => failure.Code switch
    {
        FaultCode.ConditionFailed or FaultCode.NotFound or FaultCode.NotAnInteger or FaultCode.Overflow or FaultCode.AlreadyExists => Failed,
        FaultCode.InvalidKey or FaultCode.KeyTooLarge => Usage,
        _ => Refused,
    };

    /// <summary>The status of a failed benchmark or verification.</summary>
    public static int Of(WorkbenchException exception) => exception.Failure switch
    {
        WorkbenchFailure.InvalidOption => Usage,
        WorkbenchFailure.Unreachable => Refused,
        WorkbenchFailure.RuleBroken => Broken,
        _ => Failed,
    };
}
