using System.Buffers;

namespace Holdfast.Transfer.Input;

/// <summary>Skips what may appear between JSON values: white space and comments.</summary>
internal static class JsonTrivia
{
    /// <summary>Passes over it, as far as it is there.</summary>
    /// <param name="text">What comes next.</param>
    /// <param name="isAll">Whether nothing follows the text.</param>
    /// <returns>Whether the gap has ended, at a value or with the text; false when it takes more of the text to tell.</returns>
    public static bool TryPass(ref SequenceReader<byte> text, bool isAll)
    {
        while (true)
        {
            text.AdvancePastAny((byte)' ', (byte)'\t', (byte)'\r', (byte)'\n');
            if (text.IsNext("//"u8))
            {
                if (text.TryAdvanceToAny("\r\n"u8, advancePastDelimiter: false))
                {
                    continue;
                }

                text.Advance(isAll ? text.Remaining : 0);
                return isAll;
            }

            if (text.IsNext("/*"u8))
            {
                SequenceReader<byte> comment = text;
                comment.Advance(2);
                if (comment.TryReadTo(out ReadOnlySequence<byte> _, "*/"u8))
                {
                    text = comment;
                    continue;
                }

                return isAll;
            }

            // A single slash may begin a comment.
            return isAll || text.Remaining > 1 || (text.TryPeek(out byte next) && next != '/');
        }
    }
}
