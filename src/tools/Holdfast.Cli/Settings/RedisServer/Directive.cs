using System.Globalization;
using Holdfast.Cli.Hosting;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>A line of a redis.conf, or a flag of redis-server.</summary>
/// <param name="Name">Its name in lower case.</param>
/// <param name="Words">Its arguments. They may contain passwords, so messages don't show them.</param>
/// <param name="Line">The file and line, or the environment variable; null for a flag.</param>
internal sealed record Directive(string Name, IReadOnlyList<string> Words, string? Line)
{
    /// <summary>How a message refers to it.</summary>
    public string From => Line is null ? $"--{Name}" : $"{Line}: {Name}";

    /// <summary>Its only argument.</summary>
    /// <exception cref="UsageException">It has more, or none.</exception>
    public string Value() => Words is [var only] ? only : throw Error("expected one value; quote a value that contains spaces");

    /// <summary>Its only argument, which must be one of some words, in lower case.</summary>
    /// <exception cref="UsageException">It is something else.</exception>
    public string OneOf(params string[] words) =>
        Array.Find(words, word => word.Equals(Value(), StringComparison.OrdinalIgnoreCase))
        ?? throw Error($"expected {string.Join(" or ", words)}");

    /// <summary>Its only argument, which must be a whole number.</summary>
    /// <exception cref="UsageException">It is something else.</exception>
    public int Number() => int.TryParse(Value(), NumberStyles.None, CultureInfo.InvariantCulture, out int number)
        ? number
        : throw Error("expected a whole number, 0 or more");

    /// <summary>Whether its argument is <c>yes</c> rather than <c>no</c>.</summary>
    public bool IsYes() => OneOf("yes", "no") == "yes";

    /// <summary>The error that stops the start because of it.</summary>
    public UsageException Error(string problem) => new($"{From}: {problem}");
}
