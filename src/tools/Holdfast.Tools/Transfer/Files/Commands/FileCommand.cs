using System.Text;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>A command of Redis in a file.</summary>
/// <param name="Words">Its name and what follows.</param>
/// <param name="Line">The line that it begins on, from 1.</param>
/// <param name="Next">The line behind it.</param>
internal sealed record FileCommand(byte[][] Words, long Line, long Next)
{
    /// <summary>The name, in capitals.</summary>
    public string Name { get; } = Encoding.Latin1.GetString(Words[0]).ToUpperInvariant();

    /// <summary>The database that it is for.</summary>
    public int Database { get; init; }

    /// <summary>Whether it must commit together with the next command, which is in the same transaction and database.</summary>
    public bool IsContinued { get; init; }

    public long Bytes { get; } = Words.Sum(word => (long)word.Length);
}
