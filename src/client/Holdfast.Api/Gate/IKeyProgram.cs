using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// Works on keys as if nobody else did. It gets copies of them, and what it changes there is committed atomically if the keys are still
/// what they were. Otherwise it runs again, so a run must have no effect except on the copies (docs/adr/0073).
/// </summary>
public interface IKeyProgram
{
    /// <summary>Identifies its code, if other calls may run the same code.</summary>
    string? Name => null;

    /// <summary>The estimated nanoseconds that its last run took. After expensive runs the engine serves other clients first.</summary>
    long Cost => 0;

    /// <summary>The bytes of its last run's result, which it holds until the run has committed.</summary>
    long ResultBytes => 0;

    /// <summary>Whether it is known to search. It then shares its commit only with other such programs, because it may be slow.</summary>
    bool Searches => false;

    /// <summary>The caller's next program, which may run right after this one and share its commit.</summary>
    IKeyProgram? Following => null;

    /// <summary>Runs on the engine's thread, or on another while that one waits. Only the last run counts.</summary>
    void Run(IKeyCopies copies);

    /// <summary>Frees the result of a run that is discarded. No budget counts it while the program waits for its next run.</summary>
    void DropResult()
    {
        // Its results are small.
    }

    /// <summary>Hands the messages of its last run over to its commit (<see cref="Request.Messages"/>), and forgets them.</summary>
    void MoveMessages(IBufferWriter<byte> commit)
    {
        // It publishes nothing.
    }

    /// <summary>The messages that it has handed over were published. There is one <see cref="BatchItem"/> for each.</summary>
    void OnPublished(ReadOnlySpan<byte> receivers)
    {
        // It doesn't need the numbers.
    }
}

/// <summary>The copies that an <see cref="IKeyProgram"/> works on; valid during its run.</summary>
public interface IKeyCopies
{
    /// <summary>Whether the run must end because it lacks data or was interrupted. Its results are then discarded.</summary>
    bool LacksKey { get; }

    /// <summary>Whether the running program has called <see cref="GiveUp"/>.</summary>
    bool IsGivenUp { get; }

    /// <summary>The estimated nanoseconds of all work on the copies so far, by the elements and bytes that it touched.</summary>
    long Cost { get; }

    /// <summary>The memory that the copies take now, with the record of their changes.</summary>
    long MemoryBytes { get; }

    /// <summary>Stays the same from one run to the next if the later run has only learned that further keys don't exist.</summary>
    ulong Version { get; }

    /// <summary>When the running program takes effect, in µs since the Unix epoch, if the time is stopped for it; otherwise zero.</summary>
    ulong StoppedMicros => 0;

    /// <summary>
    /// A long program calls this often, between requests. It may pause while the engine and other programs run (docs/adr/0052).
    /// </summary>
    /// <param name="cost">The estimated nanoseconds of the program's run so far.</param>
    /// <returns>False if the run is interrupted and must end.</returns>
    bool MayContinue(long cost) => true;

    /// <summary>Counts the run's memory in the node's budget. False if the run must end; it starts again when there is room.</summary>
    bool TryHold(long bytes) => true;

    /// <summary>Sets the rule for the program's next writes. A program starts with <see cref="FullMemoryRule.RefusesGrowth"/>.</summary>
    void SetFullMemoryRule(FullMemoryRule rule)
    {
        // Copies without a memory limit ignore the rule.
    }

    /// <summary>The layout for an <see cref="Operation.Search"/>, which goes to one partition; null if there is only one.</summary>
    SlotLayout? Layout => null;

    /// <summary>
    /// Names the prefixes of the index that the next searches read. It ends the program with an error if that has changed a key under one
    /// of them, because searches don't see such changes.
    /// </summary>
    void BeginSearch(byte[][] prefixes, string problem) => throw new NotSupportedException();

    /// <summary>The program ends without effect: nothing that it did counts.</summary>
    void GiveUp();

    /// <summary>Discards the run, so that the program starts again. False if these copies can't do that.</summary>
    bool TryRestart() => false;

    /// <summary>
    /// Executes requests and writes a reply for each. Besides requests on keys, these may be <see cref="Operation.Listeners"/>, and
    /// <see cref="Operation.List"/> and <see cref="Operation.Scan"/>, which cover all partitions and show no values. A program that is not
    /// portable may also send <see cref="Operation.Flush"/> and <see cref="Operation.Listing"/>. The results of its listings are the items
    /// of the engine's final reply.
    /// </summary>
    void CarryOut(ReadOnlySpan<byte> requests, IBufferWriter<byte> replies);
}
