using Holdfast.Api;
using Holdfast.Backup.Standby;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Runs the commands of the runbook at random nodes, and repeats each until it has worked. Its methods let time pass.</summary>
/// <param name="network">The sites.</param>
/// <param name="history">Learns which writes may be lost.</param>
/// <param name="work">The counts.</param>
/// <param name="deadline">The time by which all commands must have worked.</param>
internal sealed class SiteOperator(SiteNetwork network, SiteHistory history, WorkCounts work, long deadline)
{
    private const string ProgressRule = "the commands of a standby succeed in calm";

    private readonly World _world = network.World;
    private readonly SeededRandom _random = network.World.Random.Fork();
    private Fault? _refusal;

    public Site Primary { get; private set; } = network.Sites[0];

    public Site Standby => network.Sites[1 - Primary.Index];

    /// <summary>Makes the other site a standby, and accepts the loss of its own writes only once the command has reported them.</summary>
    public void Follow()
    {
        var options = new FollowOptions(Primary.Peer);
        Repeat("follow", () =>
        {
            if (Run(Standby, "follow", commands => commands.FollowAsync(options, CancellationToken.None)))
            {
                return true;
            }

            if (!options.Replaces && _refusal?.Detail.Contains("--replace", StringComparison.Ordinal) == true)
            {
                Wait(maxMicros: 1_000_000);
                history.AcceptLoss();
                work.Add(WorkKind.ReplacingFailback, 1);
                options = options with { Replaces = true };
            }

            return false;
        });
    }

    public void WaitUntilFollowing() => Repeat(
        "status", () => ReadStatus(Standby) is { IsLoading: false, Standby: { State: StandbyState.Following, DataUntil: not null } });

    public void SwitchOver()
    {
        TakeOver("switchover", static commands => commands.SwitchOverAsync(CancellationToken.None));
        work.Add(WorkKind.Switchover, 1);
    }

    /// <summary>Promotes the standby, mostly while the sites are cut apart.</summary>
    public void Promote()
    {
        network.Cut(_random.Chance(0.7) ? _random.Next(4_000_000) : 0);
        Wait(maxMicros: 1_000_000);
        history.BeginPromotion(Primary.Index);
        TakeOver("promote", static commands => commands.PromoteAsync(detaches: false, acceptsIncomplete: false, CancellationToken.None));
        work.Add(WorkKind.Promotion, 1);

        SiteStatus? status = null;
        Repeat("status", () => (status = ReadStatus(Primary))?.TookOver is not null);
        bool hasRightClocks = network.Sites.TrueForAll(static site =>
            site.World.Faults[FaultKind.ClockJump] == 0 && site.World.Hosts.All(static host => host.Clock.SetByMicros == 0));
        if (status?.TookOver?.DataUntil is { } until && hasRightClocks)
        {
            long untilMicros = (until.ToUnixTimeMilliseconds() - History.EpochMs) * VirtualTime.Millisecond;
            history.RequireWritesBefore(untilMicros - SimClock.SpreadMicros);
        }
    }

    /// <summary>Lets a random time pass, which is often short.</summary>
    public void Wait(int maxMicros) => _world.Run(_world.Now + _random.Next(_random.Chance(0.3) ? maxMicros / 20 : maxMicros));

    private void TakeOver(string name, Func<SiteCommands, Task> command)
    {
        // The nodes that run may all have an older role.
        ulong version = 0;
        Repeat("status", () => Standby.Role is { IsStandby: true } role && ReadStatus(Standby) is not null && (version = role.Version) > 0);
        Repeat(name, () => HasTakenOver() || Run(Standby, name, command));
        Primary = Standby;

        bool HasTakenOver() => Standby.Role is { IsStandby: false } role && role.Version > version;
    }

    private SiteStatus? ReadStatus(Site site)
    {
        SiteStatus? status = null;
        Run(site, "status", async commands => status = await commands.ReadStatusAsync(CancellationToken.None));
        return status;
    }

    private void Repeat(string name, Func<bool> attempt)
    {
        while (_world.Violation is null && !attempt())
        {
            _world.Run(_world.Now + _random.Next(20_000, 300_000));
            if (_world.Now > deadline)
            {
                _world.Fail(ProgressRule, $"{name} at {Standby}: {_refusal}\n{Primary.Explain()}\n{Standby.Explain()}");
            }
        }
    }

    /// <summary>Runs a command until it ends or its node crashes, and returns whether it has succeeded.</summary>
    private bool Run(Site site, string name, Func<SiteCommands, Task> command)
    {
        if (site.Running.Where(static process => process.View.Id is not null).ToArray() is not [_, ..] joined)
        {
            return false;
        }

        SiteProcess process = _random.Pick(joined);
        bool hasEnded = false;
        _refusal = null;
        site.World.Record(TraceKind.Standby, process.Host.Index, note: $"{name} begins");
        process.Start(() => command(process.Service.Commands), refusal => (hasEnded, _refusal) = (true, refusal));
        _world.RunUntil(() => hasEnded || !process.Context.IsAlive, deadline);
        string outcome = hasEnded ? _refusal?.Detail ?? "done" : "interrupted";
        site.World.Record(TraceKind.Standby, process.Host.Index, note: $"{name}: {outcome}");
        return hasEnded && _refusal is null;
    }
}
