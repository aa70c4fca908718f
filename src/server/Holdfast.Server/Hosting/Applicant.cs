using System.Text.Json;
using Holdfast.Api;
using Holdfast.Net.Listening;
using Holdfast.Net.Peers;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Logging;
using Holdfast.Server.Tls;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Server.Hosting;

/// <summary>
/// Asks a cluster for the id of a new node. It does so as proxies do, on connections on which both sides prove the cluster's secret, if there is one: so nobody has to log in, and
/// nothing secret is sent.
/// </summary>
internal sealed class Applicant : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SayPeriod = TimeSpan.FromSeconds(10);

    /// <summary>Other nodes aside: who connects here is refused.</summary>
    private const int MaxClients = 16;

    private readonly ServerOptions _options;
    private readonly Endpoint _address;
    private readonly ILogger _log;
    private readonly TlsKeeper? _tls;
    private readonly ProxyLink _link;
    private readonly PortListener _listener;
    private readonly string _nodes;
    private long _sayMs = Environment.TickCount64 + (long)Patience.TotalMilliseconds;

    /// <summary>Binds the port of the node that is to be, for the nodes' answers alone.</summary>
    /// <exception cref="NodeStoppedException">The secret or the certificate can't be used.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">The port can't be bound.</exception>
    public Applicant(ServerOptions options, Endpoint address, ILogger log)
    {
        _options = options;
        _address = address;
        _log = log;
        _nodes = string.Join(", ", options.Peers);

        // The node says all this again as it starts.
        ClusterSecret? secret = SecretFile.Read(options, makes: false, NullLogger.Instance);
        _tls = TlsKeeper.Start(options.Tls, NullLogger.Instance);
        _link = new ProxyLink(options, address, secret, _tls?.Settings, log);
        _listener = PortListener.Open(_link.Loop, new ListenerOptions
        {
            Addresses = ListenerOptions.AddressesFor(options.Bind, options.PeerPort ?? options.Port),
            Handlers = protocol => protocol == Protocol.Peer ? new PeerConnectionHandler(_link.Running.Frames, secret, _tls?.Settings.PeerCertificate) : null,
            Clients = new ClientLimit(MaxClients),
            Tls = _tls?.Settings,
        });
        _link.Loop.Start();
    }

    /// <summary>Asks until the cluster answers.</summary>
    /// <exception cref="NodeStoppedException">It refuses the node.</exception>
    public async Task<NodeId> AskAsync(CancellationToken cancellationToken)
    {
        var gate = new LoopGate([_link.Running]);
        var wish = new PlacementChange { Kind = PlacementChangeKind.AddNode, Address = _address.ToString(), Zone = _options.Zone, Weight = _options.Weight };
        byte[] change = JsonSerializer.SerializeToUtf8Bytes(wish, PlacementJson.Default.PlacementChange);
        while (!_link.Failed.IsCompleted)
        {
            if (gate.PartitionCount == 0)
            {
                Say(Trouble());
            }
            else
            {
                Task<byte[]> asked = GateQuestion.AskAsync(gate, Operation.Place, change);
                if (await Task.WhenAny(asked, _link.Failed).WaitAsync(cancellationToken) == asked && Take(await asked) is { } id)
                {
                    return id;
                }
            }

            await Task.Delay(Pause, cancellationToken);
        }

        Exception failure = await _link.Failed;
        throw failure as NodeStoppedException ?? new NodeStoppedException(
            $"can't get a node ID from the cluster at {_nodes}: {failure.Message}", failure);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _listener.Dispose();
        _link.Dispose();
        _tls?.Dispose();
    }

    /// <summary>The id in an answer; null when it is worth asking again.</summary>
    private NodeId? Take(byte[] answer)
    {
        _ = Reply.TryRead(answer, out Reply reply, out _);
        if (reply.Fault == FaultCode.None)
        {
            return new NodeId(JsonSerializer.Deserialize(reply.Payload, PlacementJson.Default.OperationView)?.Node
                ?? throw new NodeStoppedException($"the cluster at {_nodes} accepted this node but did not assign it an ID"));
        }

        Fault fault = reply.ToFault();
        if (!fault.Code.Row().IsPassing)
        {
            throw new NodeStoppedException($"the cluster at {_nodes} rejected the node at {_address}: {fault.Detail}");
        }

        Say(fault.Detail);
        return null;
    }

    /// <summary>Why no node has answered yet, as far as that is known.</summary>
    private string Trouble()
    {
        ProblemView? problem = _link.Engine.View.Latest.Problems.FirstOrDefault(static problem => problem.Code is not "node-down");
        return problem is null ? "no node has responded" : $"{problem.What}; {problem.Do}";
    }

    private void Say(string why)
    {
        if (Environment.TickCount64 >= _sayMs)
        {
            _sayMs = Environment.TickCount64 + (long)SayPeriod.TotalMilliseconds;
            _log.WaitingToJoin(_nodes, why);
        }
    }
}
