using System.Runtime.InteropServices;
using Holdfast.Primitives;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>Carries frames between nodes in the order sent, and can keep nodes apart.</summary>
internal sealed class TestNetwork
{
    private const int SlowBytes = 60_000;

    private readonly Queue<Transit> _frames = new();
    private readonly Dictionary<(TestMachine From, string To), long> _queuedBytes = [];
    private readonly HashSet<string> _cutOff = [];
    private readonly PriorityQueue<Transit, (long DueMicros, int Order)> _delayed = new();
    private readonly Dictionary<(string From, string To), long> _partlySent = [];
    private readonly Dictionary<(string From, string To), long> _arrivedInStep = [];
    private readonly HashSet<(string From, string To)> _busyInStep = [];
    private readonly HashSet<(string From, string To, TransportLane Lane)> _waitsInStep = [];
    private long _nowMicros;

    /// <summary>How much longer than a step a frame takes from one address to another.</summary>
    public Func<string, string, int> DelayMs { get; set; } = (_, _) => 0;

    /// <summary>The nodes that run, by address.</summary>
    public Dictionary<string, TestNode> Nodes { get; } = [];

    /// <summary>The proxies that run, by address.</summary>
    public Dictionary<string, TestProxy> Proxies { get; } = [];

    /// <summary>Frames that this answers with true are lost on their way.</summary>
    public Func<TestMachine, TransportLane, byte[], bool> Loses { get; set; } = (_, _, _) => false;

    /// <summary>Frames from a node to another, by their addresses, that this answers with true are lost.</summary>
    public Func<string, string, bool> LosesBetween { get; set; } = (_, _) => false;

    /// <summary>The node whose own connections for requests and replies are not up yet, while those to it are.</summary>
    public TestMachine? Connecting { get; set; }

    /// <summary>How many bytes of long frames arrive from a node at another in a step; one goes beyond.</summary>
    public Func<string, string, long> Bandwidth { get; set; } = (_, _) => long.MaxValue;

    /// <summary>If set, only so many bytes of a long frame are sent in a step, and all but liveness frames wait behind it.</summary>
    public int? BytesPerStep { get; set; }

    /// <summary>The frames sent so far, for tests that count.</summary>
    public List<(TransportLane Lane, int Length)> Sent { get; } = [];

    /// <summary>The length of the longest frame so far that was not sent in pieces.</summary>
    public int LongestWholeFrame { get; private set; }

    public static FrameKind KindOf(byte[] frame) => PeerFrame.TryRead(frame, out PeerFrame header, out _) ? header.Kind : default;

    public bool IsConnected(string from, string to) => !_cutOff.Contains(from) && !_cutOff.Contains(to) && Find(to) is not null;

    public bool IsConnecting(TestMachine from, TransportLane lane) => from == Connecting && lane == TransportLane.Requests;

    public bool Send(TestMachine from, string to, TransportLane lane, ReadOnlySpan<byte> frame, bool isInPieces = false)
    {
        if (!IsConnected(from.Address, to) || IsConnecting(from, lane))
        {
            return false;
        }

        Assert.InRange(frame.Length, 1, isInPieces ? int.MaxValue : ITransport.MaxFrameBytes);
        byte[] copy = frame.ToArray();
        Sent.Add((lane, copy.Length));
        LongestWholeFrame = Math.Max(LongestWholeFrame, isInPieces ? 0 : copy.Length);
        if (Loses(from, lane, copy) || LosesBetween(from.Address, to))
        {
            return true;
        }

        if (DelayMs(from.Address, to) is > 0 and int delayMs)
        {
            _delayed.Enqueue(new Transit(from, to, lane, copy, isInPieces), (_nowMicros + (delayMs * 1_000L), Sent.Count));
        }
        else
        {
            Enqueue(new Transit(from, to, lane, copy, isInPieces));
        }

        return true;
    }

    /// <summary>The bytes that wait on the way from one node to another.</summary>
    public long Unsent(TestMachine from, string to) => IsConnected(from.Address, to)
        ? _queuedBytes.GetValueOrDefault((from, to)) - _partlySent.GetValueOrDefault((from.Address, to))
        : long.MaxValue;

    /// <summary>Short frames pass the long ones that wait for <see cref="Bandwidth"/>, as they pass pieces.</summary>
    public long UnsentPieces(TestMachine from, string to) => Bandwidth(from.Address, to) == long.MaxValue ? 0 : _frames
        .Where(frame => frame.From == from && frame.To == to && frame is { Lane: TransportLane.Requests, Frame.Length: > SlowBytes })
        .Sum(frame => (long)frame.Frame.Length);

    /// <summary>Parts a node from all others; their connections break.</summary>
    public void CutOff(string address)
    {
        _cutOff.Add(address);
        Break(address);
    }

    public void Reconnect(string address) => _cutOff.Remove(address);

    /// <summary>The connections to and from a node break.</summary>
    public void Break(string address)
    {
        _partlySent.Keys.Where(link => link.From == address || link.To == address).ToList().ForEach(link => _partlySent.Remove(link));
        foreach (TestMachine node in Nodes.Values.Concat<TestMachine>(Proxies.Values))
        {
            node.Disconnected(other => node.Address == address || other == address);
        }
    }

    /// <summary>Delivers what was sent before the call.</summary>
    public void Deliver(long nowMicros)
    {
        _nowMicros = nowMicros;
        while (_delayed.TryPeek(out _, out (long DueMicros, int Order) next) && next.DueMicros < nowMicros)
        {
            Enqueue(_delayed.Dequeue());
        }

        _arrivedInStep.Clear();
        _busyInStep.Clear();
        _waitsInStep.Clear();
        for (int remaining = _frames.Count; remaining > 0; remaining--)
        {
            Transit transit = _frames.Dequeue();
            (TestMachine from, string to, TransportLane lane, byte[] frame, bool isInPieces) = transit;
            _queuedBytes[(from, to)] -= frame.Length;
            long before = _arrivedInStep.GetValueOrDefault((from.Address, to));
            bool isBehind = (lane == TransportLane.Bulk || isInPieces) && _waitsInStep.Contains((from.Address, to, lane));
            if (IsConnected(from.Address, to)
                && (isBehind || (frame.Length > SlowBytes && before >= Bandwidth(from.Address, to)) || !TrySendRest(transit)))
            {
                _waitsInStep.Add((from.Address, to, lane));
                Enqueue(transit);
            }
            else if (IsConnected(from.Address, to))
            {
                _arrivedInStep[(from.Address, to)] = before + frame.Length;
                Find(to)!.Receive(frame, nowMicros);
            }
        }
    }

    private void Enqueue(Transit transit)
    {
        _frames.Enqueue(transit);
        CollectionsMarshal.GetValueRefOrAddDefault(_queuedBytes, (transit.From, transit.To), out _) += transit.Frame.Length;
    }

    private bool TrySendRest(Transit transit)
    {
        (string From, string To) link = (transit.From.Address, transit.To);
        if (BytesPerStep is not { } bytes || transit.Lane == TransportLane.Liveness)
        {
            return true;
        }

        if (transit.Frame.Length <= SlowBytes || !_busyInStep.Add(link))
        {
            return !_busyInStep.Contains(link);
        }

        _partlySent[link] = _partlySent.GetValueOrDefault(link) + bytes;
        return _partlySent[link] >= transit.Frame.Length && _partlySent.Remove(link);
    }

    private TestMachine? Find(string address) => Nodes.TryGetValue(address, out TestNode? node) ? node : Proxies.GetValueOrDefault(address);

    private readonly record struct Transit(TestMachine From, string To, TransportLane Lane, byte[] Frame, bool IsInPieces);
}
