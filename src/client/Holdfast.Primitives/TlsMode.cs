namespace Holdfast.Primitives;

/// <summary>Whether TLS is spoken.</summary>
public enum TlsMode
{
    /// <summary>Never.</summary>
    Off,

    /// <summary>With whoever speaks it; with others in clear text.</summary>
    Allow,

    /// <summary>Always.</summary>
    Require,
}
