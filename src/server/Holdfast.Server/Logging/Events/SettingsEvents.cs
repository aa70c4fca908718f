using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>Log events: settings. An ID and its name never change, and are never reused.</summary>
internal static partial class SettingsEvents
{
    [LoggerMessage(2000, LogLevel.Warning, "{Warning}")]
    public static partial void ConfigurationWarning(this ILogger log, string warning);

    [LoggerMessage(2001, LogLevel.Information,
        "limiting keys and values to {LimitMib} MiB of the container's {ContainerMib} MiB, or to half of it in a cluster that was "
        + "created before 0.4.0; set --max-memory to change this")]
    public static partial void MemoryLimitChosen(this ILogger log, long limitMib, long containerMib);

    [LoggerMessage(2002, LogLevel.Warning,
        "maxclients was lowered from {Configured} to {Limit} because of the open file limit (ulimit -n)")]
    public static partial void MaxClientsLowered(this ILogger log, int configured, int limit);

    [LoggerMessage(2003, LogLevel.Warning,
        "can't open the port for cluster-aware Redis clients: {Reason}; set --resp-cluster-port to another port, or to off")]
    public static partial void ClusterPortUnavailable(this ILogger log, string reason);

    [LoggerMessage(2004, LogLevel.Information, "{Setting} is '{Value}', the value saved by CONFIG REWRITE")]
    public static partial void SavedSettingApplied(this ILogger log, string setting, string value);

    [LoggerMessage(2005, LogLevel.Warning,
        "dropped the saved value '{Value}' of {Setting}, because the configured value changed after CONFIG REWRITE")]
    public static partial void SavedSettingDropped(this ILogger log, string value, string setting);

    [LoggerMessage(2006, LogLevel.Information, "{Setting} is '{Value}' for the whole cluster, which overrides any configured value")]
    public static partial void SharedSettingApplied(this ILogger log, string setting, string value);

    [LoggerMessage(2007, LogLevel.Error, "metrics are not exported: {Variable} is not a URL such as http://collector:4318")]
    public static partial void OtlpEndpointInvalid(this ILogger log, string variable);

    [LoggerMessage(2008, LogLevel.Warning,
        "{Variable} is '{Value}', but only http/protobuf and grpc are supported: metrics are exported with http/protobuf")]
    public static partial void OtlpProtocolUnknown(this ILogger log, string variable, string value);

    [LoggerMessage(2009, LogLevel.Error, "metrics are not exported, because an OTEL_EXPORTER_OTLP variable can't be used: {Reason}")]
    public static partial void OtlpSettingInvalid(this ILogger log, string reason);

    [LoggerMessage(2010, LogLevel.Warning, "{Detail}")]
    public static partial void DiskFaultsInjected(this ILogger log, string detail);

    [LoggerMessage(2011, LogLevel.Information, "the process may use {LimitMib} MiB of memory, according to {Source}")]
    public static partial void MemoryLimitFound(this ILogger log, long limitMib, string source);

    [LoggerMessage(2012, LogLevel.Warning,
        "found no memory limit, so --max-memory auto doesn't limit the keys; give the container or service a limit, or set --max-memory")]
    public static partial void MemoryLimitMissing(this ILogger log);

    [LoggerMessage(2020, LogLevel.Warning,
        "can't open the replica port for Sentinel clients: {Reason}; set --sentinel-replica-port to another port, or to off")]
    public static partial void ReplicaPortUnavailable(this ILogger log, string reason);
}
