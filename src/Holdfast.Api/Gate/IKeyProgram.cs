using System.Buffers;

namespace Holdfast.Api;

/// <summary>
/// Works on keys as if nobody else did. It gets copies of them, and what it changes there becomes one change, provided that all keys still are what they were. Else it runs again,
/// as it does when it asked for a key that wasn't copied yet: so a run has no effects but on the copies.
/// </summary>
public interface IKeyProgram
{
    /// <summary>The estimated nanoseconds that its last run took. After expensive runs the engine serves other clients first.</summary>
    long Cost => 0;

    /// <summary>Runs, on the engine's thread. What came of the last run counts.</summary>
    void Run(IKeyCopies copies);
}

/// <summary>The copies that an <see cref="IKeyProgram"/> works on; good during its run.</summary>
public interface IKeyCopies
{
    /// <summary>Whether it has asked for a key that is not copied yet: then nothing that it was told counts, and it is to end.</summary>
    bool LacksKey { get; }

    /// <summary>Whether <see cref="GiveUp"/> was called.</summary>
    bool IsGivenUp { get; }

    /// <summary>The estimated nanoseconds of all work on the copies so far, by the elements and bytes that it touched.</summary>
    long Cost { get; }

    /// <summary>The memory that the copies take now, with the record of their changes.</summary>
    long MemoryBytes { get; }

    /// <summary>
    /// Stays the same from one run to the next if the copies show the same data. Keys that don't exist make no difference.
    /// </summary>
    ulong Version { get; }

    /// <summary>The program ends without effect: nothing that it did counts.</summary>
    void GiveUp();

    /// <summary>Carries out requests that each name their keys, and writes a reply for each.</summary>
    void CarryOut(ReadOnlySpan<byte> requests, IBufferWriter<byte> replies);
}
