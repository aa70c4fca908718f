using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Search;

namespace Holdfast.Resp.Clients;

/// <summary>Serves other nodes' CLIENT, MONITOR, FT.CURSOR and key misses. The sender authorizes them (docs/adr/0064).</summary>
internal sealed class NodeService(RespServer server) : INodeService
{
    /// <inheritdoc/>
    public void Handle(ReadOnlySpan<byte> request, IBufferWriter<byte> reply)
    {
        if (request is [(byte)NodeRequestKind.MonitorLines, .. ReadOnlySpan<byte> lines])
        {
            server.Monitors.Deliver(lines, isRemote: true);
        }
        else if (request is [(byte)NodeRequestKind.KeyMisses, .. ReadOnlySpan<byte> keys])
        {
            server.KeyEvents.PostMisses(keys);
        }
        else if (request is [(byte)NodeRequestKind.Dropped, byte dropped])
        {
            OnLost(NodeRequest.KeyOf((NodeRequestKind)dropped));
        }
        else if (request is [(byte)NodeRequestKind.PeekCursor or (byte)NodeRequestKind.MoveCursor, .. ReadOnlySpan<byte> cursor])
        {
            RemoteCursors.Handle(server.Cursors, (NodeRequestKind)request[0], cursor, reply);
        }
        else if (request is [byte kind, .. ReadOnlySpan<byte> body])
        {
            reply.Write(Handle((NodeRequestKind)kind, NodeRequest.ReadArguments(body)));
        }
    }

    /// <inheritdoc/>
    public void OnLost(ReadOnlySpan<byte> key)
    {
        if (key.IsEmpty || key.SequenceEqual(NodeRequest.KeyOf(NodeRequestKind.MonitorLines)))
        {
            server.Monitors.PostLoss(isRemote: true);
        }

        if (key.IsEmpty || key.SequenceEqual(NodeRequest.KeyOf(NodeRequestKind.KeyMisses)))
        {
            server.KeyEvents.PostMissesLost();
        }
    }

    /// <inheritdoc/>
    public void OnProxyGone() => server.Monitors.OnProxyGone();

    /// <inheritdoc/>
    public void Tick(bool isIdle)
    {
        server.Pause.Expire(server.Clock);
        server.HotKeys.Expire(server.Clock);
        server.Clients.CloseIdle(server.Clock, server.IdleTimeoutSeconds);
        server.Cursors.Expire();
        server.Monitors.Tick();
        server.Broadcasts.ReportDrops();
        if (!isIdle)
        {
            server.MemoryPeak.Observe(server.Identity.Memory?.UsedMemoryBytes ?? 0);
        }
    }

    private static bool TryParse(string text, out long number) => long.TryParse(text, CultureInfo.InvariantCulture, out number);

    private byte[] Handle(NodeRequestKind kind, List<string> arguments)
    {
        switch (kind, arguments)
        {
            case (NodeRequestKind.ListClients, _) when ClientFilter.ParseList(arguments) is { Error: null } filter:
                return Encoding.UTF8.GetBytes(filter.List(server));
            case (NodeRequestKind.KillClients, _) when ClientFilter.ParseKill(arguments, users: null) is { Error: null } filter:
                return new byte[filter.Kill(server, caller: null)];
            case (NodeRequestKind.Unblock, [string id, string reason]) when TryParse(id, out long number):
                return new byte[server.Clients.Find(number)?.TryUnblock(withError: reason == "error") == true ? 1 : 0];
            case (NodeRequestKind.Pause, [string duration, string mode]) when TryParse(duration, out long ms):
                server.Pause.Begin(server.Clock.MonotonicMs, ms, holdsAll: mode == "all");
                break;
            case (NodeRequestKind.Unpause, _):
                server.Pause.End();
                break;
            case (NodeRequestKind.Monitoring, _):
                server.Monitors.RenewRemote(arguments);
                break;
            default:
                break;
        }

        return [];
    }
}
