using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Commands;

/// <summary>The Redis that is left, as commands name it.</summary>
internal static class OldServer
{
    /// <summary>The variable that redis-cli takes a password from.</summary>
    public const string SecretVariable = "REDISCLI_AUTH";

    private static Argument<string> Argument { get; } = new("server")
    {
        Description = "Address of the old server: redis://HOST:PORT, or rediss://HOST:PORT for TLS. Set REDISCLI_AUTH to its password.",
    };

    /// <summary>Gives a command the argument and the flags that name it.</summary>
    public static void AddTo(Command command)
    {
        command.Arguments.Add(Argument);
        foreach (Setting setting in ClientTls.OfSource)
        {
            command.Options.Add(setting.CreateFlag());
        }
    }

    /// <summary>Its address, with the password from the environment unless it has one.</summary>
    /// <exception cref="UsageException">It is no address.</exception>
    public static RedisAddress AddressIn(Invocation call)
    {
        try
        {
            var address = RedisAddress.Parse(call.Flags.GetRequiredValue(Argument));
            var (authorities, certificates) = address.UseTls ? ClientTls.ForSource(call.Settings) : default;
            return address with
            {
                Secret = address.Secret ?? call.Host.Variable(SecretVariable),
                AuthorityFile = authorities,
                ClientCertificates = certificates,
            };
        }
        catch (FormatException wrong)
        {
            throw new UsageException(wrong.Message);
        }
    }

    /// <summary>How to reach it when it is a cluster of Holdfast; null when it isn't.</summary>
    /// <param name="call">The call.</param>
    /// <param name="options">What holds for the cluster that takes over.</param>
    /// <exception cref="UsageException">It is no address.</exception>
    public static HoldfastClientOptions? HoldfastIn(Invocation call, HoldfastClientOptions options)
    {
        string address = call.Flags.GetRequiredValue(Argument);
        if (HoldfastAddress.Is(address) && ClientTls.NamesSource(call.Settings))
        {
            var (authorities, certificates) = ClientTls.ForSource(call.Settings);
            options = options with { UseTls = true, AuthorityFile = authorities, ClientCertificates = certificates };
        }

        try
        {
            return HoldfastAddress.Is(address) ? HoldfastAddress.Parse(address, call.Host.Variable(SecretVariable), options) : null;
        }
        catch (FormatException wrong)
        {
            throw new UsageException(wrong.Message);
        }
    }

    /// <summary>A connection to it.</summary>
    /// <exception cref="CommandFailedException">There is none; the message says why.</exception>
    public static async Task<RedisLink> OpenAsync(Invocation call, CancellationToken cancellationToken)
    {
        RedisAddress address = AddressIn(call);
        try
        {
            return await RedisLink.OpenAsync(address, ClientSettings.Options(call.Settings, patient: false), cancellationToken);
        }
        catch (IOException failure)
        {
            throw new CommandFailedException(failure.Message, ExitStatus.Refused);
        }
        catch (RedisErrorException refusal)
        {
            throw new CommandFailedException(
                $"the source rejected the login: {refusal.Message.TrimEnd('.')}; set REDISCLI_AUTH to its password", ExitStatus.Refused);
        }
    }
}
