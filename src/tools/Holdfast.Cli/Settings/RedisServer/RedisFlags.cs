using System.CommandLine;
using Holdfast.Cli.Hosting;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>
/// The command line of redis-server. Its flags take any number of words, as in <c>--save 900 1</c>, which the command line parser can't
/// describe. So each such flag is packed into one value of a hidden option before the parser runs.
/// </summary>
internal static class RedisFlags
{
    private const string Packed = "--redis-directive";
    private const string AsRedis = "--as-redis-server";
    private const string AsStack = "--as-redis-stack";
    private const string StackServer = "redis-stack-server";

    // No argument of a process can contain it.
    private const char Separator = '\0';

    /// <summary>Creates the option that carries the packed flags.</summary>
    public static Option<string[]> CreateOption() => new(Packed) { Hidden = true };

    /// <summary>Creates the switch that says that the command line was written for Redis.</summary>
    public static Option<bool> CreateSwitch() => new(AsRedis) { Hidden = true, Arity = ArgumentArity.Zero };

    /// <summary>Creates the switch that says that it was written for Redis Stack.</summary>
    public static Option<bool> CreateStackSwitch() => new(AsStack) { Hidden = true, Arity = ArgumentArity.Zero };

    /// <summary>Turns a command line that starts a node into one of <c>server</c>. Other commands are returned unchanged.</summary>
    /// <exception cref="UsageException">An argument that holds a flag and its values is malformed.</exception>
    public static List<string> Pack(IReadOnlyList<string> arguments, RedisStack stack) => arguments switch
    {
        // The default command of Holdfast's image.
        ["server"] when stack.IsConfigured => ["server", AsRedis, AsStack],
        ["server", ..] => ["server", .. PackFlags([.. arguments.Skip(1)], asRedis: false)],
        [var program, "-v" or "--version"] when IsRedisServer(program) => ["--version"],
        [var program, ..] when Path.GetFileName(program) == StackServer =>
            ["server", AsRedis, AsStack, .. PackFlags([.. arguments.Skip(1)], asRedis: true)],
        [var program, ..] when IsRedisServer(program) => ["server", AsRedis, .. PackFlags([.. arguments.Skip(1)], asRedis: true)],
        [var first, ..] when ImpliesRedisServer(first) => ["server", AsRedis, .. PackFlags([.. arguments], asRedis: true)],
        _ => [.. arguments],
    };

    /// <summary>The directive of a packed flag.</summary>
    public static Directive Unpack(string packed)
    {
        string[] words = packed.Split(Separator);

        // A flag's several values may come as one argument, as in --bind "127.0.0.1 ::1".
        bool isQuoted = words is ["bind" or "user" or "replicaof" or "slaveof", _];
        return new Directive(words[0], isQuoted ? ConfFile.Split(words[1], $"--{words[0]}") : words[1..], Line: null);
    }

    /// <summary>The directives of arguments that come from elsewhere than the command line. A leading file name is included.</summary>
    public static IEnumerable<Directive> ReadDirectives(string[] arguments, string place) =>
    [
        .. arguments.TakeWhile(word => !IsFlag(word)).Select(file => new Directive("include", [file], place)),
        .. ReadFlags([.. arguments.SkipWhile(word => !IsFlag(word))]).Select(flag => new Directive(flag.Name, flag.Words, place)),
    ];

    private static bool IsRedisServer(string word) => Path.GetFileName(word) is "redis-server" or "valkey-server" or StackServer;

    // The rule of Redis's image, except that other flags, such as --help and --config, keep their meaning.
    private static bool ImpliesRedisServer(string first) => IsFlag(first)
        ? NameOf(first) is var name && (DirectiveNames.Contains(name) || IsSetting(name))
        : first == "-" || first.EndsWith(".conf", StringComparison.Ordinal);

    private static List<string> PackFlags(List<string> arguments, bool asRedis)
    {
        // A dash stands for standard input, which Redis reads after the file and before the flags.
        int dash = arguments is ["-", ..] ? 0 : arguments is [.., var before, "-"] && !IsBareFlag(before) ? arguments.Count - 1 : -1;
        List<string> packed = [];
        if (dash >= 0)
        {
            arguments.RemoveAt(dash);
            packed.AddRange(PackDirective("include", ["/dev/stdin"]));
        }

        packed.AddRange(arguments.TakeWhile(word => !IsFlag(word)));
        List<Flag> flags = ReadFlags([.. arguments.SkipWhile(word => !IsFlag(word))]);
        foreach ((int index, Flag flag) in flags.Index())
        {
            // As in Redis, the last of a repeated flag counts. But the --bind of 'server' adds to a list.
            bool isShared = DirectiveNames.Contains(flag.Name) && IsSetting(flag.Name);
            bool isSingle = flag.Name == "bind" ? asRedis : isShared && flag.Words.Length == 1;
            if (!isSingle || flags.FindLastIndex(other => other.Name == flag.Name) == index)
            {
                packed.AddRange(IsDirective(flag.Name, flag.Words) ? PackDirective(flag.Name, flag.Words)
                    : isShared ? [$"--{flag.Name}", .. flag.Words]
                    : flag.Arguments);
            }
        }

        return packed;
    }

    private static List<Flag> ReadFlags(string[] arguments)
    {
        List<Flag> flags = [];
        for (int i = 0; i < arguments.Length; i += flags[^1].Arguments.Length)
        {
            string name = NameOf(arguments[i]);
            string[] inline = DirectiveNames.Contains(name) ? ValuesIn(arguments[i], name) : [];

            // As in Redis, a password may start with dashes.
            int literal = (inline, name) is ([], "requirepass" or "masterauth" or "primaryauth") ? 1 : 0;
            string[] rest = [.. arguments.Skip(i + 1).TakeWhile((word, at) => at < literal || !IsFlag(word))];
            flags.Add(new Flag(name, [.. inline, .. rest], [arguments[i], .. rest]));
        }

        return flags;
    }

    // Container manifests often put a flag and its values into one argument, which Redis reads like a line of its file.
    private static string[] ValuesIn(string argument, string name)
    {
        string text = argument[(2 + name.Length)..];
        string[] words = text.StartsWith('=') ? [text[1..]] : ConfFile.Split(text.ReplaceLineEndings(" "), $"--{name}");
        return words.Skip(1).Any(IsFlag)
            ? throw new UsageException($"--{name}: another flag follows in the same argument; pass each flag as an argument of its own")
            : words;
    }

    private static string[] PackDirective(string name, string[] words) => [Packed, string.Join(Separator, [name, .. words])];

    private static string NameOf(string flag) => flag[2..].Split(['=', ' ', '\t'], 2)[0].ToLowerInvariant();

    private static bool IsFlag(string argument) => argument.StartsWith("--", StringComparison.Ordinal);

    private static bool IsBareFlag(string argument) => IsFlag(argument) && argument.Length == 2 + NameOf(argument).Length;

    private static bool IsSetting(string name) => ServerSettings.OfServer.Any(setting => setting.Name == name);

    // A flag that Holdfast has too stays Holdfast's, unless its value has a form that only Redis accepts.
    private static bool IsDirective(string name, string[] words) => (name, words) switch
    {
        ("port", ["0"]) => true,
        ("unixsocket", [""]) => true,
        ("log-format", ["legacy" or "logfmt"]) => true,
        ("bind", [var address]) => address.StartsWith('-') || (address.AsSpan().ContainsAny("* ") && !address.AsSpan().Contains(',')),
        ("bind", [_, _, ..]) => true,
        _ => DirectiveNames.Contains(name) && !IsSetting(name),
    };

    /// <summary>A flag's name in lower case, its values, and the arguments that it was read from.</summary>
    private sealed record Flag(string Name, string[] Words, string[] Arguments);
}
