namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>The directives that stop the start: Holdfast can't follow them, and ignoring them would weaken security or lose data.</summary>
internal static class UnsafeDirectives
{
    /// <summary>Why a directive stops the start, and what to do instead; null if it doesn't.</summary>
    public static string? Explain(Directive directive) => (directive.Name, string.Join(' ', directive.Words).ToLowerInvariant()) switch
    {
        ("sentinel", _) => "Holdfast needs no separate sentinels; start the nodes with --sentinel-port",
        (_, "") => null,
        ("replicaof" or "slaveof", not "no one") =>
            "a Holdfast node can't be a replica of Redis, and ignoring this directive would leave the node open to writes; "
            + "copy the data with 'holdfast migrate', or add a node with --join",
        ("tls-key-file-pass", _) => "encrypted keys are not supported; decrypt the key with 'openssl pkey'",
        ("tls-ca-cert-dir", _) => "a directory of CAs is not supported; combine the certificates into one file, and use tls-ca-cert-file",
        ("tls-ciphers" or "tls-ciphersuites", _) => "ciphers can't be chosen here; set them in the system's OpenSSL configuration",
        ("tls-protocols", var versions) when !versions.Split(' ').Contains("tlsv1.2") || !versions.Split(' ').Contains("tlsv1.3") =>
            "Holdfast always accepts TLS 1.2 and 1.3; remove the directive. "
            + "To restrict the versions, use the system's OpenSSL configuration",
        ("unixsocketgroup", _) => "the socket's group can't be set; put the socket in a setgid directory of that group",
        _ => null,
    };
}
