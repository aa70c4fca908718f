using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using Holdfast.Transfer.Input;

namespace Holdfast.Cli.Shell;

/// <summary>Splits a piped script into lines. Their bytes stay as they are, unless a byte order mark declares UTF-16 or UTF-32.</summary>
internal static class ScriptLines
{
    /// <summary>Returns each line as soon as it has arrived.</summary>
    /// <exception cref="InvalidTextException">The script is not valid in the encoding of its mark.</exception>
    public static async IAsyncEnumerable<byte[]> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        PipeReader script = await TextInput.DecodeAsync(input, cancellationToken);

        // Latin-1 maps each byte to one character.
        using var reader = new StreamReader(script.AsStream(), Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            yield return Encoding.Latin1.GetBytes(line);
        }
    }
}
