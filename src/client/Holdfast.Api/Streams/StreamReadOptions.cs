namespace Holdfast.Api;

/// <summary>The options of <see cref="Function.XRead"/> and <see cref="Function.XReadGroup"/>, as one byte. The numbers are in the log: never change or reuse one.</summary>
[Flags]
public enum StreamReadOptions : byte
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>NOACK: the entries don't become pending.</summary>
    NoAck = 1,

    /// <summary>The client was blocked before this read, so a stream or group that is missing now has gone meanwhile.</summary>
    HasWaited = 2,

    /// <summary>
    /// The argument ends with a u32. The call returns at most that many bytes times the number of its streams, or one
    /// entry. Unlike a command's result limit, this also holds when a transaction commits.
    /// </summary>
    HasByteLimit = 4,
}
