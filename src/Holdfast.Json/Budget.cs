namespace Holdfast.Json;

/// <summary>The limits of one command, and the meter that lets its host suspend it.</summary>
/// <param name="MaxDocumentBytes">The longest text of a document.</param>
/// <param name="MaxMemoryBytes">The most temporary memory for one purpose.</param>
/// <param name="Meter">Receives steps of about 20 ns. It may block or throw.</param>
public readonly record struct Budget(int MaxDocumentBytes, long MaxMemoryBytes, Action<long> Meter)
{
    private const int CopiedBytesPerStep = 32;

    /// <summary>For tools, which leave the limits to the cluster.</summary>
    internal static Budget Unlimited { get; } = new(1 << 30, 1 << 30, static _ => { });

    internal void CountCopy(int bytes) => Meter(1 + (bytes / CopiedBytesPerStep));

    internal TextBuffer NewText(int expectedBytes) =>
        new(this, (int)Math.Min(MaxDocumentBytes, MaxMemoryBytes), "JSON document", expectedBytes);
}
