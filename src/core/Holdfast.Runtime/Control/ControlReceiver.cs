using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Events;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Metrics;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Peers;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control;

/// <summary>Handles the frames that concern the whole node, and all frames whose sender is not a known peer.</summary>
internal sealed class ControlReceiver(
    EngineParts parts,
    EngineClock clock,
    JoinHandler joins,
    ProxyService proxies,
    MapAnnouncer announcer,
    SystemFollower follower,
    DirectoryGuard directory,
    SecondClusterGuard secondCluster,
    LevelRaiser levels,
    EventRecorder events,
    LoadHistory loads)
{
    /// <summary>Routine reports come once a second. One that comes sooner was sent because something changed.</summary>
    private const long MinRoutineReportMicros = 900_000;

    private readonly MessageHub _messages = parts.Requests.Messages;

    /// <summary>Returns the sender, if it is a known peer or proxy.</summary>
    public PeerHandle? Receive(in PeerFrame header, ReadOnlySpan<byte> body)
    {
        if (header.Kind == FrameKind.Hello)
        {
            joins.ReceiveHello(body);
        }
        else if (header.Kind == FrameKind.ProxyHello)
        {
            proxies.ReceiveHello(header, body);
        }
        else if (parts.Node.IsSameCluster(header))
        {
            return ReceiveFromCluster(header, body);
        }
        else if (header.Kind == FrameKind.Report)
        {
            secondCluster.Receive(header, body);
        }

        return null;
    }

    private static bool IsProxyTraffic(FrameKind kind) =>
        kind is FrameKind.Requests or FrameKind.SystemCommand or FrameKind.Messages or FrameKind.MessageReplies;

    private PeerHandle? ReceiveFromCluster(in PeerFrame header, ReadOnlySpan<byte> body)
    {
        if (header.Kind == FrameKind.Welcome)
        {
            follower.ReceiveWelcome(body);
            return null;
        }

        if (parts.Peers.Find(header.From) is { } peer && peer.Incarnation == header.Incarnation)
        {
            if (header.Kind == FrameKind.Report && NodeReports.TryRead(body, out NodeReport? report))
            {
                ReceiveReport(peer, report);
            }

            if (!peer.IsOutdated)
            {
                clock.NoteInput(peer);
                Dispatch(peer, header.Kind, body, isProxy: false);
            }

            return peer.Handle;
        }

        if (IsProxyTraffic(header.Kind) && parts.Proxies.Find(header) is { } proxy)
        {
            Dispatch(proxy, header.Kind, body, isProxy: true);
            return proxy.Handle;
        }

        announcer.ReplyToUnknown(header.From);
        return null;
    }

    /// <summary>A proxy talks to one node only, which therefore passes on its messages and its commands for group 0.</summary>
    private void Dispatch(Peer sender, FrameKind kind, ReadOnlySpan<byte> body, bool isProxy)
    {
        switch (kind)
        {
            case FrameKind.Requests:
                parts.PeerSessions.Of(sender, isProxy).Submit(body);
                break;
            case FrameKind.SystemCommand when ControlFrames.TryDecode(SystemCommand.Parser, body) is { } command:
                parts.Proposer.Receive(command, isProxy);
                events.Receive(command.Events);
                break;
            case FrameKind.Messages:
                _messages.Receive(sender, body, passesOn: isProxy);
                break;
            case FrameKind.Progress:
                parts.Groups.LongWork.Progress.Note();
                break;
            case FrameKind.MessageReplies:
                _messages.HearReplies(sender, body);
                break;
            default:
                break;
        }
    }

    private void ReceiveReport(Peer peer, NodeReport report)
    {
        if (clock.Raft.Micros - peer.LastReportMicros < MinRoutineReportMicros)
        {
            clock.NoteActivity();
        }

        peer.LastReportMicros = clock.Raft.Micros;

        // The other engines need the report before they learn that the node participates: it may show that they lost entries.
        parts.OtherEngines.Outbox?.SendAll(new PeerReported(peer.Member, report));
        levels.Apply(peer.Id.Value, report);
        peer.IsOutdated = UpgradeStep.IsNeeded(report.Level);
        if (peer.IsOutdated)
        {
            return;
        }

        peer.LastHeardMicros = clock.Raft.Micros;
        announcer.SendIfBehind(peer, report);
        peer.Report = report;
        peer.DrainedMove = report.DrainedMove;
        peer.TakesMessages = true;
        directory.Apply(peer, report);
        loads.Hear(peer.Id, report, clock.Raft.Micros);
        if (report.UnixMs > 0)
        {
            parts.WallClock.Heard(peer.Id, report.UnixMs, report.ClusterMs);
        }

        parts.PeerTracker.Apply(peer, report);
        parts.Requests.SystemRequests.OnPeerReport();
    }
}
