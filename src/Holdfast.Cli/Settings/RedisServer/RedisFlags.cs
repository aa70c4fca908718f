using System.CommandLine;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>
/// The command line of redis-server. Its flags take any number of words, as in <c>--save 900 1</c>, which the command line parser can't
/// describe. So each such flag is packed into one value of a hidden option before the parser runs.
/// </summary>
internal static class RedisFlags
{
    private const string Packed = "--redis-directive";

    // No argument of a process can contain it.
    private const char Separator = '\0';

    /// <summary>Creates the option that carries the packed flags.</summary>
    public static Option<string[]> CreateOption() => new(Packed) { Hidden = true };

    /// <summary>Packs the Redis flags of <c>server</c>. Other commands are returned unchanged.</summary>
    public static List<string> Pack(IReadOnlyList<string> arguments)
    {
        if (arguments is not ["server" or "redis-server" or "valkey-server", ..])
        {
            return [.. arguments];
        }

        List<string> packed = ["server"];
        for (int i = 1; i < arguments.Count;)
        {
            // Redis also accepts a flag and its value in one argument, as container manifests often write them.
            string[] flag = IsFlag(arguments[i]) ? arguments[i][2..].Split(['=', ' '], 2) : [""];

            // As in Redis, a password may start with dashes.
            int literal = flag is ["requirepass" or "masterauth"] ? 1 : 0;
            string[] rest = [.. arguments.Skip(i + 1).TakeWhile((word, at) => at < literal || !IsFlag(word))];
            string[] words = [.. flag[1..], .. rest];
            packed.AddRange(IsDirective(flag[0], words) ? [Packed, string.Join(Separator, [flag[0], .. words])] : [arguments[i], .. rest]);
            i += 1 + rest.Length;
        }

        return packed;
    }

    /// <summary>The directive of a packed flag.</summary>
    public static Directive Unpack(string packed)
    {
        string[] words = packed.Split(Separator);

        // A flag's several values may come as one argument, as in --bind "127.0.0.1 ::1".
        bool isQuoted = words is ["bind" or "user" or "replicaof" or "slaveof", _];
        return new Directive(words[0], isQuoted ? ConfFile.Split(words[1], $"--{words[0]}") : words[1..], Line: null);
    }

    private static bool IsFlag(string argument) => argument.StartsWith("--", StringComparison.Ordinal);

    // A flag that Holdfast has too stays Holdfast's, unless its value has a form that only Redis accepts.
    private static bool IsDirective(string name, string[] words) => (name, words) switch
    {
        ("port", ["0"]) => true,
        ("log-format", ["legacy" or "logfmt"]) => true,
        ("bind", [var address]) => address.StartsWith('-') || (address.AsSpan().ContainsAny("* ") && !address.AsSpan().Contains(',')),
        ("bind", [_, _, ..]) => true,
        _ => DirectiveNames.Contains(name) && !ServerSettings.OfServer.Any(setting => setting.Name == name),
    };
}
