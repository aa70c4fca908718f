using System.Text;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>Keys of a command beside those that stand first: one behind a word among its options, and what follows from patterns.</summary>
/// <param name="Shown">What COMMAND INFO says of them.</param>
internal sealed record OptionKeys(params IReadOnlyList<OptionKey> Shown)
{
    private static readonly OptionKey OfPatterns = new(
        "RO access", "", "For the optional BY/GET keyword. It is marked 'unknown' because the key names derive from the content of the key we sort");

    /// <summary>Of SORT.</summary>
    public static OptionKeys OfSort { get; } = new(
        OfPatterns, new("OW update", "", "For the optional STORE keyword. It is marked 'unknown' because the keyword can appear anywhere in the argument array"))
    {
        From = 2,
        Words = ["STORE"],
        Others = [("LIMIT", 2), ("GET", 1), ("BY", 1)],
    };

    /// <summary>Of SORT_RO.</summary>
    public static OptionKeys OfReadOnlySort { get; } = new(OfPatterns) { From = 2 };

    /// <summary>The argument from which on a key may stand behind one of the words.</summary>
    public int From { get; init; }

    /// <summary>The words.</summary>
    public IReadOnlyList<string> Words { get; init; } = [];

    /// <summary>Words that take so many arguments, none of which is one of the words.</summary>
    public IReadOnlyList<(string Word, int Arguments)> Others { get; init; } = [];

    /// <summary>Where places that were found go to, behind so many arguments.</summary>
    public static OptionKeys StoringPlaces(int from) =>
        new(new("OW update", "STORE", ""), new("OW update", "STOREDIST", "")) { From = from, Words = ["STORE", "STOREDIST"] };

    /// <summary>The argument that is the key behind the last of the words; null when there is none.</summary>
    public int? Find(in RespCommand command, int skipped)
    {
        int? found = null;
        for (int i = From + skipped; i < command.Count; i++)
        {
            int taken = ArgumentsOf(command[i]);
            if (taken == 0 && i + 1 < command.Count && IsWord(command[i]))
            {
                found = ++i - skipped;
            }

            i += taken;
        }

        return found;
    }

    private int ArgumentsOf(ReadOnlySpan<byte> argument)
    {
        foreach ((string word, int arguments) in Others)
        {
            if (Ascii.EqualsIgnoreCase(argument, word))
            {
                return arguments;
            }
        }

        return 0;
    }

    private bool IsWord(ReadOnlySpan<byte> argument)
    {
        foreach (string word in Words)
        {
            if (Ascii.EqualsIgnoreCase(argument, word))
            {
                return true;
            }
        }

        return false;
    }
}

/// <summary>A key among the options, as COMMAND INFO describes it.</summary>
/// <param name="Access">The flags of the key specification, separated by spaces.</param>
/// <param name="Keyword">The word before it; empty when it can't be told.</param>
/// <param name="Notes">A remark; empty when there is none.</param>
internal readonly record struct OptionKey(string Access, string Keyword, string Notes);
