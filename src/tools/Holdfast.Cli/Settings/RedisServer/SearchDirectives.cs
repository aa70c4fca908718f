using Holdfast.Api;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>The settings of Redis's search module that change which keys a query finds.</summary>
internal static class SearchDirectives
{
    // The fixed value is the only one that Holdfast supports.
    private static readonly (string Name, string ModuleArgument, string? Fixed)[] Settings =
    [
        (SharedSettings.SearchDialect, "DEFAULT_DIALECT", null),
        ("search-min-prefix", "MINPREFIX", "2"),
        ("search-min-stem-len", "MINSTEMLEN", "4"),
        ("search-multi-text-slop", "MULTI_TEXT_SLOP", "100"),
    ];

    /// <summary>The directives that the arguments of the module stand for.</summary>
    public static IEnumerable<Directive> OfArguments(IEnumerable<string> words, string place) =>
        from pair in words.Zip(words.Skip(1))
        from setting in Settings
        where setting.ModuleArgument.Equals(pair.First, StringComparison.OrdinalIgnoreCase)
        select new Directive(setting.Name, [pair.Second], place);

    /// <summary>A directive, followed by those that it implies if it loads a module.</summary>
    public static IEnumerable<Directive> Expand(Directive directive) =>
        directive.Name == "loadmodule" ? [directive, .. OfArguments(directive.Words, directive.From)] : [directive];

    /// <summary>Why a directive must not be ignored; null if it may be.</summary>
    public static string? Explain(Directive directive) =>
        Array.Find(Settings, setting => setting.Name == directive.Name).Fixed is { } value && directive.Value() != value
            ? $"Holdfast supports only {value}, so queries would find other keys than on Redis; remove the setting to accept that"
            : null;
}
