using System.Buffers;

namespace Holdfast.Redis;

/// <summary>
/// An argument as COMMAND DOCS describes it, from which redis-cli makes its hints. Rows write their arguments as Redis' manual does:
/// <c>key value [condition(NX|XX)] [EX seconds:integer]</c>. A word in capitals is a token and stands as it is, before the argument that it
/// introduces or alone; a type follows a colon, and is <c>key</c> for a key and <c>string</c> for others; <c>name(a|b)</c> is one of
/// several, <c>name{a b}</c> a block; brackets make optional, and <c>...</c> behind an argument says that it may come again.
/// </summary>
/// <param name="Name">Its name.</param>
/// <param name="Type">Its type in the words of COMMAND DOCS.</param>
/// <param name="Token">The word before it; null when there is none.</param>
/// <param name="IsOptional">Whether it may be left out.</param>
/// <param name="IsMultiple">Whether it may come again.</param>
/// <param name="Arguments">What it consists of, or is one of.</param>
public sealed record CommandArgument(
    string Name, string Type, string? Token, bool IsOptional, bool IsMultiple, IReadOnlyList<CommandArgument> Arguments)
{
    private const string Key = "key";
    private const string PureToken = "pure-token";

    private static readonly SearchValues<char> WordEnds = SearchValues.Create(" |()[]{}.");

    /// <summary>Reads the arguments of a row.</summary>
    public static IReadOnlyList<CommandArgument> Parse(string text)
    {
        ReadOnlySpan<char> rest = text;
        return ParseAll(ref rest);
    }

    private static List<CommandArgument> ParseAll(ref ReadOnlySpan<char> rest)
    {
        List<CommandArgument> arguments = [];
        while (!rest.IsEmpty && rest[0] is not (')' or '}' or ']'))
        {
            arguments.Add(ParseOne(ref rest));
            rest = rest.TrimStart(" |");
        }

        return arguments;
    }

    private static CommandArgument ParseOne(ref ReadOnlySpan<char> rest)
    {
        bool isOptional = Skip(ref rest, "[");
        string? token = char.IsAsciiLetterUpper(rest[0]) ? Word(ref rest) : null;
        CommandArgument argument = token is null || (Skip(ref rest, " ") && char.IsAsciiLetterLower(rest[0]))
            ? ParseNamed(ref rest) with { Token = token }
            : new CommandArgument(token.ToLowerInvariant(), PureToken, token, false, false, []);
        bool isMultiple = Skip(ref rest, "...");
        if (isOptional)
        {
            Skip(ref rest, "]");
            isMultiple |= Skip(ref rest, "...");
        }

        return argument with { IsOptional = isOptional, IsMultiple = isMultiple };
    }

    private static CommandArgument ParseNamed(ref ReadOnlySpan<char> rest)
    {
        string word = Word(ref rest);
        bool isChoice = Skip(ref rest, "(");
        if (isChoice || Skip(ref rest, "{"))
        {
            List<CommandArgument> parts = ParseAll(ref rest);
            rest = rest[1..];
            return new CommandArgument(word, isChoice ? "oneof" : "block", null, false, false, parts);
        }

        int colon = word.LastIndexOf(':');
        string name = colon < 0 ? word : word[..colon];
        string type = colon >= 0 ? word[(colon + 1)..] : word == Key ? Key : "string";
        return new CommandArgument(name, type, null, false, false, []);
    }

    private static string Word(ref ReadOnlySpan<char> rest)
    {
        int end = rest.IndexOfAny(WordEnds);
        string word = (end < 0 ? rest : rest[..end]).ToString();
        rest = end < 0 ? [] : rest[end..];
        return word;
    }

    private static bool Skip(ref ReadOnlySpan<char> rest, string expected)
    {
        bool isNext = rest.StartsWith(expected);
        rest = isNext ? rest[expected.Length..] : rest;
        return isNext;
    }
}
