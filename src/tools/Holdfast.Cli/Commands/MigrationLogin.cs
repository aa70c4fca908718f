using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Commands;

/// <summary>Checks the logins to both servers of a comparison, so that a refusal says which one it came from.</summary>
internal static class MigrationLogin
{
    /// <exception cref="CommandFailedException">A server has refused the login, or needs one.</exception>
    public static async Task CheckAsync(RedisAddress source, HoldfastClientOptions target, CancellationToken cancellationToken)
    {
        await using RedisLink old = await RedisLink.OpenAsync(source with { Secret = null, Database = 0 }, target, cancellationToken);
        if (await old.FindLoginErrorAsync(source.User, source.Secret, cancellationToken) is { } sourceError)
        {
            throw Refusal("source", old, sourceError, "set REDISCLI_AUTH to its password, and check any user name or password in the URL");
        }

        await using RedisLink cluster = await RedisLink.OpenAsync(target with { Secret = null }, cancellationToken);
        if (await cluster.FindLoginErrorAsync(target.User, target.Secret, cancellationToken) is { } targetError)
        {
            throw Refusal("target", cluster, targetError, "check --user, and the secret in HOLDFAST_SECRET or --secret-file");
        }
    }

    private static CommandFailedException Refusal(string role, RedisLink link, string error, string advice) =>
        new($"the {role} ({link.Name}) rejected the login: {error}; {advice}", ExitStatus.Refused);
}
