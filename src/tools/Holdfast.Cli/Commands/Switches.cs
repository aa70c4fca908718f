using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Commands;

/// <summary>The flags and arguments that several commands share.</summary>
internal static class Switches
{
    public static Argument<string> Key { get; } = new("key") { Description = "The key" };

    public static Argument<string?> Prefix { get; } = new("prefix")
    {
        Description = "Include only keys with this prefix",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Argument<string?> Value { get; } = new("value") { Description = "The value", Arity = ArgumentArity.ZeroOrOne };

    public static Option<bool> Json { get; } = new("--json") { Description = "Print the output as JSON" };

    public static Option<bool> Stale { get; } = new("--stale") { Description = "Read from any replica; the data may be stale" };

    public static Option<TimeSpan?> MaxStaleness { get; } = Time("--max-staleness",
        "Read from any replica that is at most this far behind, such as 500ms or 5s");

    public static Option<bool> FromReplica { get; } = new("--from-replica")
    {
        Description = "Read from a replica, with the same consistency as a read from the leader",
    };

    public static Option<bool> IfAbsent { get; } = new("--if-absent") { Description = "Write only if the key does not exist" };

    public static Option<ulong?> IfRevision { get; } = Number<ulong>("--if-revision",
        "Write only if the key has this revision", "a revision");

    public static Option<string?> File { get; } = new("--file")
    {
        Description = "File to read the value from or write it to; - means standard input or output",
        HelpName = "file",
    };

    public static Option<TimeSpan?> TimeToLive { get; } = Time("--ttl", "Time until the key expires, such as 500ms, 30s, 5m, 12h or 7d");

    /// <summary>An option with a number.</summary>
    public static Option<T?> Number<T>(string name, string description, string expects)
        where T : struct, ISpanParsable<T> =>
        Parsed(name, description, "n", (string text, out T value) => T.TryParse(text, CultureInfo.InvariantCulture, out value), expects);

    /// <summary>An option with a length of time.</summary>
    public static Option<TimeSpan?> Time(string name, string description) =>
        Parsed<TimeSpan>(name, description, "time", Units.TryParseTimeToLive, "a duration such as 500ms, 30s, 5m, 12h or 7d");

    /// <summary>An option whose text is read as a setting's is.</summary>
    public static Option<T?> Parsed<T>(string name, string description, string helpName, SettingParser<T> parser, string expects)
        where T : struct => new(name)
        {
            Description = description,
            HelpName = helpName,
            CustomParser = result =>
            {
                if (parser(result.Tokens[0].Value, out T value))
                {
                    return value;
                }

                result.AddError($"{name}: '{result.Tokens[0].Value}' is not {expects}");
                return null;
            },
        };

    /// <summary>Limits an option to two or more words, and offers them for completion.</summary>
    public static Option<string?> OneOf(this Option<string?> option, params string[] words)
    {
        option.CompletionSources.Add(words);
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var word }] && !words.Contains(word))
            {
                result.AddError($"{option.Name}: '{word}' is not '{string.Join("', '", words[..^1])}' or '{words[^1]}'");
            }
        });
        return option;
    }

    /// <summary>Adds the switches of a read that say who may answer it, and how stale that may be.</summary>
    public static void AddFreshness(this Command command)
    {
        command.Options.Add(Stale);
        command.Options.Add(MaxStaleness);
        command.Options.Add(FromReplica);
    }

    /// <summary>The condition that the flags set, if any. What a person writes is rare and is to happen once.</summary>
    public static WriteOptions Condition(this Invocation call) => new()
    {
        ExactlyOnce = true,
        IfAbsent = call.Flags.GetValue(IfAbsent),
        IfRevision = call.Flags.GetValue(IfRevision) is { } revision ? new Revision(revision) : null,
    };

    /// <summary>Adds the conditions of a write, of which a call may use one.</summary>
    public static void AddConditions(this Command command, bool ifAbsent)
    {
        command.Options.Add(IfRevision);
        if (ifAbsent)
        {
            command.Options.Add(IfAbsent);
            command.Validators.Add(result =>
            {
                if (result.GetResult(IfAbsent) is not null && result.GetResult(IfRevision) is not null)
                {
                    result.AddError("--if-absent and --if-revision cannot be used together");
                }
            });
        }
    }
}
