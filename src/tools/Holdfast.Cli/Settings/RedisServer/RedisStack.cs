namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>The settings that the image of Redis Stack takes from its environment instead of its command line.</summary>
/// <param name="variable">Reads the environment.</param>
/// <param name="file">Where that image looks for a redis.conf.</param>
internal sealed class RedisStack(Func<string, string?> variable, string file = "/redis-stack.conf")
{
    private const string Arguments = "REDIS_ARGS";
    private const string DataDirectory = "REDIS_DATA_DIR";
    private const string SearchArguments = "REDISEARCH_ARGS";

    private static readonly string[] ModuleArguments =
        [SearchArguments, "REDISJSON_ARGS", "REDISTIMESERIES_ARGS", "REDISBLOOM_ARGS", "REDISGRAPH_ARGS", "REDISGEARS_ARGS"];

    /// <summary>Whether the container was set up for that image, which has no command.</summary>
    public bool IsConfigured => IsSet(Arguments) || ConfigurationFile is not null;

    /// <summary>The redis.conf; null if there is none.</summary>
    public string? ConfigurationFile => File.Exists(file) ? file : null;

    /// <summary>Warns of the options for modules.</summary>
    public IEnumerable<string> Warnings => ModuleArguments.Where(IsSet).Select(static name =>
        $"{name} has no effect{(name == SearchArguments ? " except for DEFAULT_DIALECT" : "")}, because Holdfast loads no modules");

    /// <summary>The directives of the environment. They rank like last lines of the redis.conf.</summary>
    /// <param name="asStack">Whether the command stands for Redis Stack. Other images use REDIS_DATA_DIR differently.</param>
    /// <param name="givenFile">The redis.conf on the command line; null if there is none.</param>
    /// <param name="flags">The flags on the command line. They repeat REDIS_ARGS after <c>sh -c 'redis-server $REDIS_ARGS'</c>.</param>
    public IEnumerable<Directive> ReadDirectives(bool asStack, string? givenFile, IReadOnlyList<Directive> flags)
    {
        string[] words = WordsOf(Arguments);
        words = words is [var first, .. var rest] && first == givenFile ? rest : words;
        IEnumerable<Directive> given = RedisFlags.ReadDirectives(words, Arguments)
            .Where(directive => !flags.Any(flag => flag.Name == directive.Name && flag.Words.SequenceEqual(directive.Words)))
            .Concat(SearchDirectives.OfArguments(WordsOf(SearchArguments), SearchArguments));
        return asStack && IsSet(DataDirectory) ? given.Prepend(new Directive("dir", [variable(DataDirectory)!], DataDirectory)) : given;
    }

    // The image's shell splits a variable at white space, and leaves quotes in the words.
    private string[] WordsOf(string name) => (variable(name) ?? "").Split([' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private bool IsSet(string name) => !string.IsNullOrWhiteSpace(variable(name));
}
