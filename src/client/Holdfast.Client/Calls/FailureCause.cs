namespace Holdfast.Client.Calls;

/// <summary>A cause that the fault code does not identify. The command line selects its advice by it.</summary>
internal enum FailureCause
{
    None,

    /// <summary>The key holds another type, which nodes of 0.4.0 report as <c>unsupported</c>.</summary>
    WrongType,

    /// <summary>The node's certificate failed validation.</summary>
    UntrustedCertificate,

    /// <summary>The node refuses plaintext.</summary>
    TlsRequired,

    /// <summary>TLS failed for another reason.</summary>
    Tls,
}
