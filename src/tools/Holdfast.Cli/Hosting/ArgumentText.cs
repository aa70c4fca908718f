using System.Text.Unicode;

namespace Holdfast.Cli.Hosting;

/// <summary>Finds arguments that are not valid text. .NET replaces their invalid bytes, so different keys would become the same.</summary>
internal static class ArgumentText
{
    private const char Replacement = '\uFFFD';

    /// <summary>Checks the arguments of this process.</summary>
    /// <exception cref="UsageException">One is not valid.</exception>
    public static void Check(IReadOnlyList<string> arguments)
    {
        for (int i = 0; i < arguments.Count; i++)
        {
            // Encoding turns a lone surrogate, which Windows allows, into the replacement character too.
            bool isInvalid = OperatingSystem.IsWindows()
                ? arguments[i].EnumerateRunes().Count(static rune => rune.Value == Replacement) > arguments[i].AsSpan().Count(Replacement)
                : arguments[i].Contains(Replacement) && !WasValid(fromEnd: arguments.Count - i);
            if (isInvalid)
            {
                throw new UsageException($"argument {i + 1} is not valid UTF-8; for a binary value use --file, "
                    + "and for a binary key use 'holdfast shell' with escapes such as \"id:\\xff\"");
            }
        }
    }

    /// <summary>Only Linux shows the original bytes, and so whether the user typed the replacement character.</summary>
    private static bool WasValid(int fromEnd)
    {
        const string CommandLine = "/proc/self/cmdline";
        ReadOnlySpan<byte> rest = File.Exists(CommandLine) ? File.ReadAllBytes(CommandLine) : [];
        ReadOnlySpan<byte> argument = [];
        for (; fromEnd > 0 && !rest.IsEmpty; fromEnd--)
        {
            int start = rest[..^1].LastIndexOf((byte)0) + 1;
            argument = rest[start..^1];
            rest = rest[..start];
        }

        return fromEnd == 0 && Utf8.IsValid(argument);
    }
}
