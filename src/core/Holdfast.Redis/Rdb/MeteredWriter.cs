using System.Buffers;

namespace Holdfast.Redis;

/// <summary>Reports the progress of an encoding to a meter, which may block or throw. Long strings are copied in pieces.</summary>
internal sealed class MeteredWriter(IBufferWriter<byte> output, Action<long> meter) : IBufferWriter<byte>
{
    /// <summary>The most bytes to process between two reports.</summary>
    public const int PieceBytes = 1 << 20;

    private const int BytesPerStep = 32;

    /// <summary>The steps to report for an element of this length.</summary>
    public static long StepsFor(int bytes) => 1 + (bytes / BytesPerStep);

    /// <summary>The meter of an output, for work that writes nothing yet; null if it has none.</summary>
    public static Action<long>? MeterOf(IBufferWriter<byte> output) => (output as MeteredWriter)?.Meter;

    private Action<long> Meter => meter;

    /// <inheritdoc/>
    public void Advance(int count)
    {
        output.Advance(count);
        meter(StepsFor(count));
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0) => output.GetMemory(sizeHint);

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Span<byte> span = output.GetSpan(sizeHint);
        return span[..Math.Min(span.Length, Math.Max(sizeHint, PieceBytes))];
    }
}
