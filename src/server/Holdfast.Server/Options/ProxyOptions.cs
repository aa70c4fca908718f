namespace Holdfast.Server;

/// <summary>How <c>holdfast proxy</c> runs a proxy.</summary>
public sealed record ProxyOptions : FrontOptions;
