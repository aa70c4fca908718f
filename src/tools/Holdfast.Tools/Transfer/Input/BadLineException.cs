namespace Holdfast.Transfer.Input;

/// <summary>A line of a file can't be read as what it should be; the message says why.</summary>
internal sealed class BadLineException(long line, string message) : Exception(message)
{
    /// <summary>The line, from 1.</summary>
    public long Line { get; } = line;

    /// <summary>Whether the file ends in the middle of what begins on the line.</summary>
    public bool IsAtEnd { get; init; }
}
