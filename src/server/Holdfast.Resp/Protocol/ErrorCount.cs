using Holdfast.Resp.Monitoring;

namespace Holdfast.Resp.Protocol;

/// <summary>How many errors were written to one connection. Not thread-safe.</summary>
/// <param name="codes">Counts them by their codes, with those of other connections.</param>
internal sealed class ErrorCount(ErrorStatistics codes)
{
    /// <summary>The number.</summary>
    public int Value { get; private set; }

    /// <summary>Counts one more, whose text is written elsewhere.</summary>
    public void Add() => Value++;

    /// <summary>Counts one more.</summary>
    public void Add(ReadOnlySpan<byte> text)
    {
        Value++;
        codes.Add(text);
    }
}
