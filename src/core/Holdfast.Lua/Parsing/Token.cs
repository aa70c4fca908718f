namespace Holdfast.Lua;

internal enum TokenKind
{
    // Single bytes are their own kind.
    And = 257,
    Break,
    Do,
    Else,
    ElseIf,
    End,
    False,
    For,
    Function,
    If,
    In,
    Local,
    Nil,
    Not,
    Or,
    Repeat,
    Return,
    Then,
    True,
    Until,
    While,
    Concat,
    Dots,
    Equal,
    GreaterEqual,
    LessEqual,
    NotEqual,
    Number,
    Name,
    String,
    EndOfText,
}

internal struct Token
{
    internal TokenKind Kind;
    internal double Number;
    internal LuaString Text;
    internal int Start;
    internal int End;
}

internal static class Tokens
{
    private static readonly string[] Names =
    [
        "and", "break", "do", "else", "elseif", "end", "false", "for", "function", "if", "in", "local", "nil", "not", "or", "repeat",
        "return", "then", "true", "until", "while", "..", "...", "==", ">=", "<=", "~=", "<number>", "<name>", "<string>", "<eof>",
    ];

    private static readonly Dictionary<string, TokenKind> Words =
        Names.Take(TokenKind.While - TokenKind.And + 1).Select((name, i) => (name, i)).ToDictionary(x => x.name, x => TokenKind.And + x.i);

    private static readonly Dictionary<string, TokenKind>.AlternateLookup<ReadOnlySpan<char>> WordsBySpan =
        Words.GetAlternateLookup<ReadOnlySpan<char>>();

    internal static TokenKind WordOrName(ReadOnlySpan<byte> word)
    {
        if (word.Length > 8)
        {
            return TokenKind.Name;
        }

        Span<char> chars = stackalloc char[8];
        for (var i = 0; i < word.Length; i++)
        {
            chars[i] = (char)word[i];
        }

        return WordsBySpan.TryGetValue(chars[..word.Length], out var kind) ? kind : TokenKind.Name;
    }

    internal static string NameOf(TokenKind kind)
    {
        if (kind >= TokenKind.And)
        {
            return Names[kind - TokenKind.And];
        }

        return (int)kind is < 32 or 127 ? $"char({(int)kind})" : ((char)kind).ToString();
    }
}
