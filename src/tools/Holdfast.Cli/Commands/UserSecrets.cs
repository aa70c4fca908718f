using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.Users;
using Holdfast.Rest.Json;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Commands;

/// <summary>How secrets are made and handed over.</summary>
internal static class UserSecrets
{
    /// <summary>What a user's first secret is called.</summary>
    public const string FirstName = "main";

    /// <summary>When a new secret ends.</summary>
    public static Option<TimeSpan?> TimeToLive { get; } = Switches.Time("--ttl",
        "Time until the secret expires, such as 12h or 90d [default: never]");

    /// <summary>When a new secret ends, as the cluster reads it; null is never.</summary>
    public static TimeToLive? LifeIn(ParseResult flags) =>
        flags.GetValue(TimeToLive) is { } life ? new TimeToLive((long)life.TotalMilliseconds) : null;

    /// <summary>A name that none of a user's secrets has: one of the same name would take the place of the other.</summary>
    public static string NameBeside(IReadOnlyCollection<SecretBody> secrets) =>
        Enumerable.Range(1, secrets.Count + 1)
            .Select(number => number == 1 ? FirstName : string.Create(CultureInfo.InvariantCulture, $"{FirstName}-{number}"))
            .First(name => secrets.All(secret => secret.Name != name));

    /// <summary>Prints a new secret alone on standard output, for a script to take, and what a person should know beside it.</summary>
    public static async Task TellAsync(Invocation call, string what, string? secret, CancellationToken cancellationToken)
    {
        if (secret is not null)
        {
            call.Say(secret);
            await call.Host.Out.FlushAsync(cancellationToken);
            what += "; the secret is shown only once. To log in with it, set HOLDFAST_SECRET or use --secret-file";
        }

        await call.Host.Error.WriteLineAsync(what, CancellationToken.None);
    }
}
