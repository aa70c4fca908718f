namespace Holdfast.Transfer.Input;

/// <summary>
/// Bytes are not valid in the encoding of their file. Unlike a <see cref="BadLineException"/>, it can be thrown before the earlier lines
/// have been used, so its line is not a place to resume from.
/// </summary>
internal sealed class InvalidTextException(long line, string problem, string likelyEncoding)
    : Exception($"line {line}: {problem}; save the file as UTF-8")
{
    /// <summary>The message for a command that has <c>--encoding</c>.</summary>
    public string MessageWithFlag => $"{Message}, or give its encoding, such as --encoding {likelyEncoding}";
}
