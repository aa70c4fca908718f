namespace Holdfast.Resp;

/// <summary>What a client library resends after its connection has closed.</summary>
public enum RetryUnit
{
    /// <summary>The client has not named a known library.</summary>
    Unknown,

    /// <summary>Only commands without a reply. It sends commands without waiting for earlier replies.</summary>
    Command,

    /// <summary>A whole pipeline if any reply is missing. It sends nothing more until it has all replies.</summary>
    Pipeline,
}
