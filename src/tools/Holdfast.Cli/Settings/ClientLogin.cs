using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Client.Connections;
using Holdfast.Transfer.Input;

namespace Holdfast.Cli.Settings;

/// <summary>Whom the program asks for.</summary>
internal static class ClientLogin
{
    private static readonly Setting<string?> User = new(
        "user", new(Subject.Connection, "name", "User to log in as", "the owner of the secret"),
        null, Parsers.Text!, "a name");

    private static readonly Setting<string?> SecretFile = new(
        "secret-file",
        new(
            Subject.Connection, "file",
            "File whose first line is the user's secret (API key). Alternatively, set HOLDFAST_SECRET to the secret."),
        null, Parsers.Text!, "a file");

    private static readonly Setting<string?> Secret = new(
        "secret", new(Subject.Connection, null, ""), null, Parsers.Text!, "a secret", isSwitch: true)
    {
        Refusal =
            "a secret cannot be passed as a flag, because other users on this machine can see command lines: set HOLDFAST_SECRET, or use "
            + "--secret-file",
    };

    public static IReadOnlyList<Setting> All { get; } = [User, SecretFile, Secret];

    /// <summary>Adds to a client's options whom they are for.</summary>
    /// <exception cref="UsageException">The secret is missing, or can't be read.</exception>
    public static HoldfastClientOptions Add(HoldfastClientOptions options, SettingSources sources)
    {
        string? user = User.In(sources);
        string? secret = sources.FirstOf(SecretFile, Secret) == SecretFile ? Read(SecretFile.In(sources)!) : Secret.In(sources);
        return Credentials.FindProblem(user, secret) is { } problem
            ? throw new UsageException($"{problem}: set HOLDFAST_SECRET, or use --secret-file")
            : options with { User = user, Secret = secret };
    }

    /// <summary>What makes another command log in like a client with these options, by the names of the variables.</summary>
    public static IEnumerable<KeyValuePair<string, string?>> VariablesOf(HoldfastClientOptions options) =>
        [new(User.VariableName, options.User), new(SecretFile.VariableName, null), new(Secret.VariableName, options.Secret)];

    private static string Read(string path)
    {
        try
        {
            using var reader = new StreamReader(InputFile.Open(path), Encoding.UTF8);
            return reader.ReadLine() ?? string.Empty;
        }
        catch (IOException exception)
        {
            throw new UsageException($"{SecretFile.FlagName}: {exception.Message}");
        }
    }
}
