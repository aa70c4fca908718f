namespace Holdfast.Client.Calls;

/// <summary>A cause that the fault code does not identify. The command line selects its advice by it.</summary>
internal enum FailureCause
{
    None,

    /// <summary>The key holds another type, which the native protocol reports as <c>unsupported</c>.</summary>
    WrongType,

    /// <summary>The node's certificate failed validation.</summary>
    UntrustedCertificate,

    /// <summary>TLS failed for another reason.</summary>
    Tls,
}
