namespace Holdfast.Resp.Tracking;

/// <summary>The options of CLIENT TRACKING ON that have no value.</summary>
[Flags]
internal enum TrackingOptions : byte
{
    /// <summary>The keys that the client reads are tracked.</summary>
    None = 0,

    /// <summary>All keys under its prefixes are tracked, whether it reads them or not.</summary>
    Broadcast = 1 << 0,

    /// <summary>Only reads after CLIENT CACHING YES are tracked.</summary>
    OptIn = 1 << 1,

    /// <summary>Reads after CLIENT CACHING NO are not tracked.</summary>
    OptOut = 1 << 2,

    /// <summary>Its own writes invalidate nothing for it.</summary>
    NoLoop = 1 << 3,
}
