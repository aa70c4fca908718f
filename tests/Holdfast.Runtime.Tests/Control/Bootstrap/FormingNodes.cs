using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Tests.Control.Bootstrap;

/// <summary>Nodes that form a cluster, and nothing else: a test decides which frame arrives next, which disk writes, and which is lost.</summary>
internal sealed class FormingNodes
{
    private readonly List<FormingNode> _nodes = [];

    public FormingNodes(int count, PlantedBugs? bugs = null)
    {
        string[] addresses = [.. Enumerable.Range(0, count).Select(AddressOf)];
        for (uint id = 0; id < count; id++)
        {
            _nodes.Add(new FormingNode(this, new EngineOptions { Self = new NodeId(id), Address = addresses[id], Peers = addresses, Bugs = bugs ?? PlantedBugs.None }));
        }
    }

    public IReadOnlyList<FormingNode> Nodes => _nodes;

    /// <summary>What was sent and has not arrived.</summary>
    public List<Sent> UnderWay { get; } = [];

    public long NowMicros { get; set; }

    public FormingNode this[int id] => _nodes[id];

    /// <summary>Lets a frame arrive, unless it was sent to a process that is no more.</summary>
    public void Deliver(Sent sent)
    {
        if (sent.To.Boot == sent.Boot && !sent.To.IsDown)
        {
            sent.To.Run(machine => machine.Receive(sent.Hello));
        }
    }

    /// <summary>Lets so many rounds pass in which all goes well.</summary>
    public void Calm(int rounds)
    {
        for (int i = 0; i < rounds; i++)
        {
            NowMicros += 10_000;
            foreach (FormingNode node in _nodes.Where(node => !node.IsDown))
            {
                node.Run(machine => machine.Tick(NowMicros));
                node.WriteAll();
            }

            Sent[] arriving = [.. UnderWay];
            UnderWay.Clear();
            Array.ForEach(arriving, Deliver);
        }
    }

    private static string AddressOf(int id) => $"node{id}:1";

    /// <summary>A frame on its way to a process.</summary>
    internal sealed record Sent(FormingNode To, int Boot, Hello Hello);

    /// <summary>One of them: a directory, and the process that uses it.</summary>
    internal sealed class FormingNode : ITransport
    {
        private readonly FormingNodes _all;
        private readonly EngineOptions _options;
        private readonly Queue<(Manifest Written, Action Then)> _writes = new();
        private Manifest _next = new();
        private ulong _starts;

        public FormingNode(FormingNodes all, EngineOptions options)
        {
            _all = all;
            _options = options;
            Machine = Wipe();
        }

        /// <summary>What the directory holds.</summary>
        public Manifest Manifest { get; private set; } = new();

        public FormationMachine Machine { get; private set; }

        public int Boot { get; private set; }

        /// <summary>Why it stopped last; it was started again at once.</summary>
        public string? Stopped { get; private set; }

        public bool HasWrites => _writes.Count > 0 && !DiskHangs;

        public bool DiskHangs { get; set; }

        public bool IsDown { get; set; }

        /// <summary>The disk is lost, and the node starts on an empty one.</summary>
        public FormationMachine Wipe()
        {
            var self = new Member { Id = _options.Self.Value, Address = _options.Address, Incarnation = (1000 * (_starts + 1)) + _options.Self.Value };
            Manifest = new Manifest { Self = self };
            return Restart();
        }

        /// <summary>The process ends, with what was not written, and another one starts.</summary>
        public FormationMachine Restart(Func<EngineOptions, EngineOptions>? change = null)
        {
            Boot++;
            _writes.Clear();
            Manifest.Mark = new DirectoryMark { Start = ++_starts << 40 };
            _next = Manifest.Clone();
            EngineOptions options = change is null ? _options : change(_options);
            return Machine = new FormationMachine(options, Manifest, this, Save) { WhenFormed = _ => { } };
        }

        public void Run(Action<FormationMachine> input)
        {
            try
            {
                input(Machine);
            }
            catch (NodeStoppedException reason)
            {
                Stopped = reason.Message;
                Restart();
            }
        }

        public void Write()
        {
            (Manifest written, Action then) = _writes.Dequeue();
            Manifest = written;
            Run(_ => then());
        }

        public void WriteAll()
        {
            while (HasWrites)
            {
                Write();
            }
        }

        public PeerHandle Open(string address) => new(_all._nodes.FindIndex(node => node._options.Address == address));

        public void Close(PeerHandle peer)
        {
        }

        public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame)
        {
            bool isRead = PeerFrame.TryRead(frame, out _, out ReadOnlySpan<byte> body);
            Assert.True(isRead);
            FormingNode to = _all._nodes[peer.Value];
            _all.UnderWay.Add(new Sent(to, to.Boot, Hello.Parser.ParseFrom(body)));
            return true;
        }

        public long Unsent(PeerHandle peer, TransportLane lane) => 0;

        private void Save(Action<Manifest> change, Action then)
        {
            change(_next);
            _writes.Enqueue((_next.Clone(), then));
        }
    }
}
