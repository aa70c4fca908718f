using Holdfast.Cli.Hosting;
using Holdfast.Server;

namespace Holdfast.Cli.Settings;

/// <summary>Rejects combinations of settings that would leave a node or a proxy unprotected by accident.</summary>
internal static class SecurityChecks
{
    /// <summary>How a node that is configured like Redis gets to serve the network.</summary>
    public const string RedisRemedy = "set requirepass, or let anyone connect without a password: "
        + "add the line 'protected-mode no' to redis.conf, or '--protected-mode no' to the command";

    /// <summary>Only the secret's hash is stored, and a shorter secret could be guessed from it.</summary>
    private const int MinSecretLength = 32;

    /// <summary>The first user's secret. It has no flag, because other users can see the arguments of a process.</summary>
    public static string? AdminSecret =>
        Environment.GetEnvironmentVariable("HOLDFAST_ADMIN_SECRET") is { Length: > 0 } secret ? secret : null;

    /// <exception cref="UsageException">The first user's secret could be guessed.</exception>
    public static void RefuseShortSecret(string? adminSecret)
    {
        if (adminSecret is { Length: < MinSecretLength })
        {
            throw new UsageException(
                $"HOLDFAST_ADMIN_SECRET must have at least {MinSecretLength} characters; generate one with 'openssl rand -hex 32'");
        }
    }

    /// <param name="options">The options.</param>
    /// <param name="isRedis">Whether they come from a configuration for Redis, so that advice should use its terms.</param>
    /// <exception cref="UsageException">The options are unsafe.</exception>
    public static void RefuseUnsafe(FrontOptions options, bool isRedis = false)
    {
        RefuseShortSecret(options.AdminSecret);
        if (options is { AdminSecret: not null, ClusterSecretFile: null, Tls.PeerCertificate: null })
        {
            throw new UsageException(
                "HOLDFAST_ADMIN_SECRET needs a cluster secret: without one, any client could bypass the login by posing as a node; "
                + "add --cluster-secret-file");
        }

        if (options is { Users.Count: > 0, AdminSecret: not null })
        {
            throw new UsageException("HOLDFAST_ADMIN_SECRET can't be combined with requirepass or 'user' lines; remove one of them");
        }

        if (options is { Users.Count: > 0, ProvesPeers: false })
        {
            throw new UsageException(
                "requirepass and 'user' lines need a cluster secret: without one, any client could bypass the login by posing as a node; "
                + "give all nodes the same --cluster-secret-file");
        }

        if (options is { ClusterSecretOptional: true, ClusterSecretFile: null })
        {
            throw new UsageException("--cluster-secret-optional needs a cluster secret; add --cluster-secret-file");
        }

        if (options is { OpenAddress: { } address, Insecure: false, IsGuarded: false })
        {
            throw new UsageException(
                $"--bind {address} would expose the data to the network without encryption or authentication; "
                + (isRedis ? RedisRemedy : "add --tls-cert, --tls-key and --cluster-secret-file, or add --insecure to accept the risk"));
        }
    }
}
