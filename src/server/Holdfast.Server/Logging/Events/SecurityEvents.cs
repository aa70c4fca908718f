using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Logging;

/// <summary>Log events: users, secrets and certificates. An ID and its name never change, and are never reused.</summary>
internal static partial class SecurityEvents
{
    [LoggerMessage(5000, LogLevel.Information,
        "created the cluster secret in {Path}: copy this file to the machines of the other nodes and proxies")]
    public static partial void ClusterSecretCreated(this ILogger log, string path);

    [LoggerMessage(5001, LogLevel.Warning,
        "nodes without the cluster secret are still accepted: once all nodes have the secret, restart without --cluster-secret-optional")]
    public static partial void ClusterSecretOptional(this ILogger log);

    [LoggerMessage(5002, LogLevel.Information, "TLS: new connections use the new certificate {Subject}, valid until {ValidUntil}")]
    public static partial void CertificateReloaded(this ILogger log, string subject, string validUntil);

    [LoggerMessage(5003, LogLevel.Error,
        "TLS: keeping the current certificate, valid until {ValidUntil}, because the new files can't be used: {Reason}")]
    public static partial void CertificateRejected(this ILogger log, string validUntil, string reason);

    [LoggerMessage(5004, LogLevel.Warning,
        "TLS: the certificate in {Path} expires on {ValidUntil}: replace the file; no restart is needed")]
    public static partial void CertificateExpiring(this ILogger log, string path, string validUntil);

    [LoggerMessage(5005, LogLevel.Error,
        "TLS: the certificate in {Path} expired on {ValidUntil}, and clients reject it: replace the file; no restart is needed")]
    public static partial void CertificateExpired(this ILogger log, string path, string validUntil);

    [LoggerMessage(5006, LogLevel.Error, "can't write the audit log: {Reason}")]
    public static partial void AuditLogFailed(this ILogger log, string reason);

    [LoggerMessage(5007, LogLevel.Information,
        "created the first user, '{User}', with the secret in HOLDFAST_ADMIN_SECRET; all clients must now log in")]
    public static partial void FirstUserCreated(this ILogger log, string user);

    [LoggerMessage(5008, LogLevel.Warning,
        "accepting only local clients until a user exists: create one on this machine with 'holdfast user add NAME --role admin'")]
    public static partial void OnlyLocalClients(this ILogger log);

    [LoggerMessage(5009, LogLevel.Warning, "user '{User}' has full access again, with the secret that 'user reset' printed")]
    public static partial void UserReset(this ILogger log, string user);

    [LoggerMessage(5010, LogLevel.Error, "users were not reset: can't read the file that 'holdfast user reset' wrote: {Reason}")]
    public static partial void UserResetFailed(this ILogger log, string reason);

    [LoggerMessage(5011, LogLevel.Warning, "can't create or update user '{User}', and will retry: {Reason}")]
    public static partial void UserChangeFailed(this ILogger log, string user, string reason);

    [LoggerMessage(5012, LogLevel.Warning, "can't rotate the key that signs console sessions yet: {Reason}")]
    public static partial void SessionKeyNotRotated(this ILogger log, string reason);

    [LoggerMessage(5013, LogLevel.Information, "saved user '{User}' to the cluster, as defined in this node's configuration")]
    public static partial void ConfiguredUserSaved(this ILogger log, string user);

    [LoggerMessage(5014, LogLevel.Warning,
        "the cluster already has user '{User}', so the definition of that user in this node's configuration is ignored")]
    public static partial void ConfiguredUserIgnored(this ILogger log, string user);

    [LoggerMessage(5015, LogLevel.Error,
        "not serving clients yet, because the configured user '{User}' can't be saved to the cluster: {Reason}")]
    public static partial void ConfiguredUserNotSaved(this ILogger log, string user, string reason);

    [LoggerMessage(5016, LogLevel.Warning,
        "can't write {File}, so at its next start this node will save the users in its configuration to the cluster again: {Reason}")]
    public static partial void UserRecordNotWritten(this ILogger log, string file, string reason);

    [LoggerMessage(5017, LogLevel.Warning,
        "can't read {File}, so the users in this node's configuration are saved to the cluster again: {Reason}")]
    public static partial void UserRecordNotRead(this ILogger log, string file, string reason);

    [LoggerMessage(5018, LogLevel.Information, "disabled the user 'default', because HOLDFAST_ADMIN_SECRET is set")]
    public static partial void AnonymousAccessDisabled(this ILogger log);

    [LoggerMessage(5019, LogLevel.Warning, "will save the configured user '{User}' after the cluster's upgrade: {Reason}")]
    public static partial void ConfiguredUserPostponed(this ILogger log, string user, string reason);

    [LoggerMessage(5020, LogLevel.Information,
        "removed user '{User}' from the cluster, because this node's configuration no longer has it")]
    public static partial void ConfiguredUserRemoved(this ILogger log, string user);
}
