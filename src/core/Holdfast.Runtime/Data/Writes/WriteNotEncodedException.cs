namespace Holdfast.Runtime.Data.Writes;

/// <summary>An internal error kept a write from becoming a log entry. Nothing has changed, so only that write fails.</summary>
internal sealed class WriteNotEncodedException() : Exception("internal error; see the server's log");
