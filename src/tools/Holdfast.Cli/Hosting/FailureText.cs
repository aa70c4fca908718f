using System.Text;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Client.Calls;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Hosting;

/// <summary>Words a failed call in one line: what happened, why, and what to do.</summary>
internal static class FailureText
{
    public static string Of(HoldfastException failure)
    {
        string detail = Encoding.UTF8.GetString(StoredErrors.Explain(Encoding.UTF8.GetBytes(failure.Fault.Detail)));
        string why = detail.Length == 0 ? failure.Code.Name() : detail.TrimEnd('.');
        return failure is { Unreachable: true } or { Cause: FailureCause.TlsRequired, Code: FaultCode.Timeout }
            ? $"no node could be reached: {why}; {ConnectionAdvice(failure.Cause)}{Doubt(failure)}"
            : $"{failure.Code.Name()}: {why}; {Advice(failure)}";
    }

    private static string ConnectionAdvice(FailureCause cause) => cause switch
    {
        FailureCause.UntrustedCertificate =>
            "give the CA certificate with --tls-ca, and connect with a host name that is in the node's certificate",
        FailureCause.TlsRequired => "enable TLS with --tls, or with --tls-ca FILE for a private CA",
        FailureCause.Tls => "see docs/operations/tls.md",
        _ => $"start a cluster with '{ProgramName.Typed} dev', or give another address with --endpoint",
    };

    private static string Doubt(HoldfastException failure) => failure.Outcome == Outcome.Unknown
        ? "; an earlier attempt may have been applied, so read the key before repeating a write" : string.Empty;

    private static string Advice(HoldfastException failure) => failure switch
    {
        { Outcome: Outcome.Unknown } => "the outcome is unknown: the write may have been applied, so read the key before repeating it",
        { Code: FaultCode.ConditionFailed } => failure.Fault.Revision == Revision.None
            ? "the key does not exist; nothing was changed"
            : $"the key has revision {failure.Fault.Revision}; nothing was changed",
        { Code: FaultCode.InvalidKey or FaultCode.KeyTooLarge } => $"keys must be 1 to {Limits.MaxKeyBytes} bytes long",
        { Code: FaultCode.ValueTooLarge } when StoredErrors.IsStringTooLong(Encoding.UTF8.GetBytes(failure.Fault.Detail)) =>
            "check --max-value-bytes on the nodes",
        { Code: FaultCode.ValueTooLarge } => "split the request into smaller requests",
        { Code: FaultCode.NotAnInteger or FaultCode.Overflow } => "nothing was changed",
        { Code: FaultCode.CrossSlot } => "give the keys a common {tag}",
        { Code: FaultCode.NoLeader } => $"a majority of the partition's nodes must be up: see '{ProgramName.Typed} status'",
        { Code: FaultCode.DiskFull } => "free up space on the nodes' disks; deletes still work",
        { Code: FaultCode.MemoryFull } => "delete keys, or raise the nodes' --max-memory",
        { Code: FaultCode.ReadOnly } => $"nothing was changed; '{ProgramName.Typed} standby status' shows the primary",
        { Code: FaultCode.Loading } => $"try again when the standby has a complete copy: see '{ProgramName.Typed} standby status'",
        { Code: FaultCode.LoginRequired } => "set HOLDFAST_SECRET to a user's secret, or use --secret-file",
        { Code: FaultCode.Forbidden } => $"an administrator can grant the permission: see '{ProgramName.Typed} user set --help'",

        { Cause: FailureCause.WrongType } => $"use a Redis command for this key, for example in '{ProgramName.Typed} shell'",
        { Code: FaultCode.Unsupported } => "the node runs another version of Holdfast: upgrade this client or the node, whichever is older",
        { Code: FaultCode.Overloaded or FaultCode.TooManyRequests or FaultCode.Starting or FaultCode.Stopping or FaultCode.Timeout } =>
            "nothing was changed: try again, or increase --timeout",
        _ => "nothing was changed",
    };
}
