namespace Holdfast.EtcdSnapshot;

/// <summary>A file can't be imported. The message gives the cause, and calls the file "it".</summary>
public sealed class SnapshotFileException(string message) : Exception(message);
