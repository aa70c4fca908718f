using System.CommandLine;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Standby;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Migrate;
using Holdfast.Transfer.Migrate.Changes;
using Holdfast.Transfer.Migrate.Following;
using Holdfast.Transfer.Replay;

namespace Holdfast.Cli.Commands;

/// <summary><c>migrate switch</c></summary>
internal sealed class MigrateSwitchCommand : ClientCommand
{
    private static readonly TimeSpan UsualHold = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    private static readonly Option<TimeSpan?> Hold = Switches.Time("--hold",
        "How long to pause writes on an old server that can't be made to refuse them [default: 30s]");

    private static readonly Option<bool> Lost = new("--lost")
    {
        Description = "Finish the migration with only the data copied so far. Use this flag if the old server is permanently lost.",
    };

    public MigrateSwitchCommand(CliHost host)
        : base(host, "switch",
            "Finish the migration: stop writes on the old server, copy its last changes and stop following", patient: true)
    {
        Options.Add(Hold);
        Options.Add(Lost);
        Options.Add(AcceptLoss.Flag);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        using var standby = new StandbyApi(ClientSettings.Options(call.Settings, patient: true));
        if (await new ClusterSwitch(call.Host.Clock, call.Client, standby).TryRunAsync(call.Flags.GetValue(Lost), cancellationToken)
            is { } note)
        {
            call.Say($"the cluster has taken over: it {note}");
            call.Say("point your clients at the cluster now");
            return ExitStatus.Done;
        }

        Migration record = await ReadAsync(call.Client, cancellationToken);
        if (record is { State: MigrationState.Switched, LaterMs: 0 })
        {
            throw new CommandFailedException($"the switchover is already complete: the cluster {record.Note}");
        }

        if (record.State != MigrationState.Switched)
        {
            record = await SwitchAsync(call, record, cancellationToken);
        }

        if (record.LaterMs > 0)
        {
            await SetDeadlinesAsync(call, record, cancellationToken);
        }

        AcceptLoss.Check(call, LossesOf(call, record), "migration");
        return ExitStatus.Done;
    }

    private static async Task<Migration> SwitchAsync(Invocation call, Migration record, CancellationToken cancellationToken)
    {
        if (record.State != MigrationState.Following)
        {
            throw new CommandFailedException(record.State == MigrationState.Switching
                ? "another switch is in progress"
                : "the initial copy is not complete: wait until 'migrate follow' reports that it is following changes");
        }

        if (LossesOf(call, record).Refusal is { } refusal)
        {
            throw new CommandFailedException($"the switch did not happen, because the cluster lacks data of the old server: {refusal}");
        }

        bool isLost = call.Flags.GetValue(Lost);
        TimeSpan hold = isLost ? TimeSpan.Zero : call.Flags.GetValue(Hold) ?? UsualHold;
        await new SwitchRequest(hold) { Accepted = call.NewLosses().Accepted }.PutAsync(call.Client, cancellationToken);
        record = await AwaitAsync(call, record.Note, cancellationToken);
        if (record.State != MigrationState.Switched)
        {
            throw new CommandFailedException(
                $"the switch did not happen, and the cluster is still following the old server: {record.Note}");
        }

        call.Say($"the cluster has taken over: it {record.Note}");
        call.Say(record.IsFenced
            ? "point your clients at the cluster now: the old server refuses writes until you reset its min-replicas-to-write"
                + (record.IsFenceSaved
                    ? ", which is now also in its configuration file"
                    : ". It accepts them again after a restart, unless you add 'min-replicas-to-write 1000000' to its configuration")
            : isLost ? "point your clients at the cluster now"
            : $"point your clients at the cluster now: writes on the old server are paused for {hold.TotalSeconds:0.#} s. "
                + "After that, it acknowledges writes that never reach the cluster");
        await call.Host.Out.FlushAsync(cancellationToken);
        return record;
    }

    private static Losses LossesOf(Invocation call, Migration record)
    {
        Losses losses = call.NewLosses();
        SkippedData.AddTo(losses, record);
        return losses;
    }

    /// <summary>Ends what was needed only while the cluster followed.</summary>
    private static async Task SetDeadlinesAsync(Invocation call, Migration record, CancellationToken cancellationToken)
    {
        if (!WatchToken.TryParse(record.Since, out WatchToken? since))
        {
            throw new CommandFailedException(
                "can't restore expiration times: the key holdfast:migration does not record when the switch happened");
        }

        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock, "expiration times restored");
        KeyOwners owners = await KeyOwners.ReadAsync(call.Client, earlier: null, cancellationToken);
        SlotLayout then = SlotLayout.TryRead(record.SinceLayout, out SlotLayout? stored) ? stored : new SlotLayout(since.Positions.Length);
        owners = owners with { Layout = then };

        // The token lacks a partition if it came from a node with an older layout.
        Revision[] positions = since.Positions.ToArray();
        Revision LastOf(byte[] key) => owners.Of(key) is var id && id < positions.Length ? positions[id] : positions.Max();
        await new DeadlineRestorer(call.Client, new PostponedDeadlines(record.LaterMs), LastOf)
            .RunAsync(progress.Show, cancellationToken);
        progress.Clear();
        await call.Client.PutAsync(Migration.Key, (record with { LaterMs = 0 }).ToBytes(), new WriteOptions { RetryUnknown = true }, cancellationToken);
        call.Say("all keys now have the expiration times that they had on the old server");
    }

    /// <summary>Shows what the follower does until it has ended.</summary>
    private static async Task<Migration> AwaitAsync(Invocation call, string? note, CancellationToken cancellationToken)
    {
        bool hasBegun = false;
        long step = 0;
        long heard = call.Host.Clock.GetTimestamp();
        while (true)
        {
            await Task.Delay(Look, call.Host.Clock, cancellationToken);
            Migration record = await ReadAsync(call.Client, cancellationToken);
            if (record.State == MigrationState.Switched || (record.State == MigrationState.Following && (hasBegun || record.Note != note)))
            {
                return record;
            }

            if (record.State == MigrationState.Switching && !hasBegun)
            {
                hasBegun = true;
                call.Say($"the follower {record.Note}");
            }

            if (hasBegun && record.Step != step)
            {
                (step, heard) = (record.Step, call.Host.Clock.GetTimestamp());
            }

            if (call.Host.Clock.GetElapsedTime(heard) > SwitchRequest.Patience)
            {
                throw new CommandFailedException(
                    "'holdfast migrate follow' is not responding: start it again with the old server's address, then run "
                    + "'migrate switch' again");
            }
        }
    }

    private static async Task<Migration> ReadAsync(IHoldfastClient client, CancellationToken cancellationToken) =>
        await Migration.ReadAsync(client, cancellationToken)
            ?? throw new CommandFailedException("the cluster is not following another server: run 'holdfast migrate follow' first");
}
