using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Migrate.Changes;
using Holdfast.Cli.Migrate.Following;
using Holdfast.Cli.Settings;
using Holdfast.Client;

namespace Holdfast.Cli.Commands;

/// <summary><c>migrate follow SERVER</c></summary>
internal sealed class MigrateFollowCommand : ClientCommand
{
    private static readonly Option<bool> Replace = new("--replace") { Description = "Deletes what the cluster has before it copies" };

    public MigrateFollowCommand(CliHost host)
        : base(host, "follow", "Copies all keys of a Redis or of another Holdfast (holdfast://HOST:PORT), and then each change, until 'migrate switch' ends it", patient: true)
    {
        OldServer.AddTo(this);
        Options.Add(Replace);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        HoldfastClientOptions options = ClientSettings.Options(call.Settings, patient: true);
        var voice = new FollowerVoice(call.Host);
        bool replace = call.Flags.GetValue(Replace);
        if (OldServer.HoldfastIn(call, options) is { } other)
        {
            await new HoldfastFollower(call.Host, call.Client, options, other, voice).RunAsync(replace, cancellationToken);
            return ExitStatus.Done;
        }

        await using var follower = new RedisFollower(call.Host, call.Client, options, OldServer.AddressIn(call), voice);
        await follower.RunAsync(replace, cancellationToken);
        return ExitStatus.Done;
    }
}
