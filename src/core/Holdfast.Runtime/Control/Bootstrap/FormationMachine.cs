using System.Buffers;
using System.Globalization;
using Google.Protobuf;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Wire.Control;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>
/// The first formation of a cluster, such that no lost disk leads to a second one (docs/adr/0023). It needs all listed nodes: each tells its id, the
/// incarnation of its directory, its settings and whom it has heard from. When all know the same members, each writes down that it agrees to them.
/// When all have, the cluster is formed, on each disk once that has it; and it has a map, so that it serves, once no member's disk can found another.
/// A node that finds others formed joins in where they have its incarnation on record. Else its data is gone, and it must not take part.
/// </summary>
internal sealed class FormationMachine
{
    private const long RetryMicros = 100_000;

    private readonly Member _self;
    private readonly ClusterSettings _settings;
    private readonly bool _joins;
    private readonly uint _maxLevel;
    private readonly PlantedBugs _bugs;
    private readonly Action<Action<Manifest>, Action> _save;
    private readonly HelloTokens _questions;
    private readonly PeerList _list;
    private Formation? _proposed;
    private bool _isWriting;
    private bool _isForming;
    private bool _hasJoined;
    private string? _notYet;
    private long _nextMicros = long.MinValue;

    /// <summary>The formation of a node that goes on from what its directory holds.</summary>
    /// <param name="options">What the node was started with. What it agreed to earlier counts instead: others may have formed the cluster on its word.</param>
    /// <param name="manifest">What the directory holds.</param>
    /// <param name="transport">The way to other nodes.</param>
    /// <param name="save">Changes the manifest, and calls back once the disk has it.</param>
    public FormationMachine(EngineOptions options, Manifest manifest, ITransport transport, Action<Action<Manifest>, Action> save)
    {
        SeedConnections = new SeedConnections(transport);
        _save = save;
        _joins = options.Joins || manifest.TakesPlace;
        _bugs = options.Bugs;
        _self = manifest.Self;
        _maxLevel = options.MaxFeatureLevel;
        _proposed = manifest.Proposed;
        Formed = manifest.Formation;
        _isForming = Formed is not null;
        _hasJoined = manifest.HasJoined;
        _settings = _proposed is null ? Formations.SettingsOf(options) : Formations.SettingsOf(_proposed);
        _questions = new HelloTokens(manifest.Mark?.Start ?? 0);
        IEnumerable<string> peers = manifest.ConfiguredPeers.Count > 0 ? manifest.ConfiguredPeers : options.Peers;
        _list = new PeerList(_self, peers.Concat(Formed?.Members.Select(member => member.Address) ?? []));
    }

    /// <summary>The ways to nodes that aren't known yet.</summary>
    public SeedConnections SeedConnections { get; }

    /// <summary>The cluster, once this node's disk says that it belongs to it; null until then.</summary>
    public Formation? Formed { get; private set; }

    /// <summary>Called when the cluster is formed here.</summary>
    public required Action<Formation> WhenFormed { get; init; }

    /// <summary>Whether the cluster has its map, so that nothing is left to do but to answer.</summary>
    public bool IsOver { get; set; }

    /// <summary>Whether the cluster can have its map: each member's disk says that it belongs to it, or is lost.</summary>
    public bool IsEverywhere => Formed is not null && (_hasJoined || _bugs.FormsInOneRound || !_list.FindOutside(Formed).Any());

    /// <summary>The feature level that this node and all that it has heard from support.</summary>
    public uint SupportedLevel => _list.Heard.Select(static hello => hello.Level.Supported).Append(_maxLevel).Min();

    /// <summary>What is still missing, for status and for whoever waits; null when nothing is.</summary>
    public string? WaitingFor
    {
        get
        {
            if (Formed is not null)
            {
                return IsOver || IsEverywhere ? null : $"all members of the new cluster to join it; missing: {Describe(_list.FindOutside(Formed))}";
            }

            if (_notYet is not null)
            {
                return $"the cluster to admit this node: {_notYet}";
            }

            if (_joins)
            {
                return $"a reply from any of these cluster nodes: {string.Join(", ", _list.Addresses)}";
            }

            if (_list.Missing is { Count: > 0 } missing)
            {
                return $"all nodes in --peers, so that the cluster can form; unreachable: {string.Join(", ", missing)}";
            }

            Member[] formed = [.. _list.Heard.Where(hello => hello.Formation is not null).Select(hello => hello.Sender)];
            Member[] unaware = [.. _list.Heard.Where(hello => !_list.KnowsAll(hello)).Select(hello => hello.Sender)];
            Member[] unsaved = [.. _list.Heard.Where(hello => !Agrees(hello)).Select(hello => hello.Sender)];
            return formed.Length > 0
                ? $"{Describe(formed)} to form the cluster without this node, because this node lost its data during setup"
                : unaware.Length > 0
                    ? $"all nodes in --peers to reach each other, so that the cluster can form; still waiting for: {Describe(unaware)}"
                : unsaved.Length > 0
                ? $"all nodes in --peers to save the list of members, so that the cluster can form; still waiting for: {Describe(unsaved)}"
                : "this node to save the new cluster's list of members to disk";
        }
    }

    /// <summary>Asks the others each 100 ms, and at once when there is news.</summary>
    public void Tick(long nowMicros)
    {
        SeedConnections.Tick(nowMicros);
        if (IsOver || IsEverywhere || nowMicros < _nextMicros)
        {
            return;
        }

        _nextMicros = nowMicros + RetryMicros;
        _list.SetTime(nowMicros);
        _questions.BeginRound();
        foreach (string address in _list.Addresses)
        {
            Send(address, new Hello { Token = _questions.TokenOf(address) });
        }

        GoOn();
    }

    /// <summary>A node said hello: answers it, or learns from its answer.</summary>
    /// <exception cref="NodeStoppedException">The nodes can't form a cluster, or this one's data is gone.</exception>
    public void Receive(Hello hello)
    {
        if (hello.IsPassedOn)
        {
            // The question went to another node, which took this one for the leader of its cluster: what it is answered is taken to be said by that one.
            return;
        }

        if (hello.Sender.Id == _self.Id && hello.Sender.Incarnation == _self.Incarnation)
        {
            if (Formed is null && !hello.IsAnswer && _questions.Find(hello.Token) is { } own)
            {
                _list.IsSelf(own);
                GoOn();
            }
        }
        else if (!hello.IsAnswer && UpgradeStep.IsNeeded(hello.Level))
        {
            // With a reply, it could form a cluster that this node can't be part of.
        }
        else if (!hello.IsAnswer)
        {
            Send(hello.Sender.Address, new Hello { IsAnswer = true, Echo = hello.Token });
            if (_list.IsNews(hello))
            {
                // It may have been said long ago: only an answer counts.
                _nextMicros = long.MinValue;
            }
        }
        else if (!IsOver && _questions.Take(hello.Echo) is { } asked)
        {
            Learn(asked, hello);
        }
    }

    /// <summary>
    /// Answers a node whose directory is younger than the cluster (<see cref="JoinPolicy"/>): with the map that names it, or why there is none yet.
    /// </summary>
    public void Answer(Hello question, ClusterMap? map, uint featureLevel, string notYet) => Send(
        question.Sender.Address, new Hello { IsAnswer = true, Echo = question.Token, Map = map, FeatureLevel = featureLevel, NotYet = notYet });

    private void Learn(string asked, Hello answer)
    {
        if (UpgradeStep.IsNeeded(answer.Level))
        {
            throw new NodeStoppedException(UpgradeStep.Explain(answer.Sender));
        }

        if (!_isForming && answer.Map is not null)
        {
            Join(answer);
            return;
        }

        if (!_isForming && answer.NotYet.Length > 0)
        {
            _notYet = answer.NotYet;
            return;
        }

        if (_joins && !_isForming)
        {
            // That node waits for its cluster itself.
            return;
        }

        if (!_isForming && answer.Formation is null)
        {
            RequireAgreement(answer);
        }

        if (_list.IsNews(answer))
        {
            _nextMicros = long.MinValue;
        }

        _list.Hear(asked, answer);
        if (!_isForming && answer.Formation is { } formation && IsMember(answer, formation))
        {
            Form(formation);
        }

        GoOn();
    }

    /// <summary>Whether a cluster counts on this node's directory.</summary>
    private bool IsMember(Hello hello, Formation formation)
    {
        Member? record = formation.Members.FirstOrDefault(member => member.Id == _self.Id);
        if (record is null)
        {
            throw FormationFaults.OtherCluster(_self, hello.Sender);
        }

        if (record.Incarnation != _self.Incarnation && !hello.IsForming)
        {
            throw FormationFaults.DataIsGone(_self);
        }

        return record.Incarnation == _self.Incarnation;
    }

    private void RequireAgreement(Hello hello)
    {
        if (hello.Sender.Id == _self.Id)
        {
            throw FormationFaults.SameId(_self, hello.Sender);
        }

        if (!hello.Settings.Equals(_settings) || (!hello.IsSorting && !_list.IsSorting && hello.PeerCount != _list.Count))
        {
            throw FormationFaults.Disagreement(_self, _settings, _list.Count, hello);
        }
    }

    private void GoOn()
    {
        if (_joins || _isForming || _isWriting || _list.Missing.Count > 0 || _list.Heard.Any(hello => hello.Formation is not null))
        {
            return;
        }

        Member[] members = _list.Members;
        FormationFaults.RequireOwnIds(members);
        if (_list.FindStranger() is var (teller, stranger))
        {
            throw FormationFaults.OtherLists(_self, teller, stranger);
        }

        var list = Formations.Of(members, _settings);
        if (members.Length == 1 || _bugs.FormsInOneRound)
        {
            Form(list);
        }
        else if (!_list.Heard.All(_list.KnowsAll))
        {
            // Those whom a disk was lost to are asked until all know of it.
        }
        else if (_proposed?.ClusterId != list.ClusterId)
        {
            Propose(list);
        }
        else if (_list.Heard.All(Agrees))
        {
            Form(list);
        }
    }

    private bool Agrees(Hello hello) => _proposed is not null && hello.Proposed == _proposed.ClusterId;

    /// <summary>Agrees to who forms the cluster, and to the addresses: from here on no other list counts, whatever the node is started with.</summary>
    private void Propose(Formation list) => Write(
        manifest =>
        {
            manifest.Proposed = list;
            Keep(manifest);
        },
        () => _proposed = list);

    private void Form(Formation formation)
    {
        _isForming = true;
        Write(
            manifest =>
            {
                manifest.Formation = formation;
                manifest.Proposed = null;
                Keep(manifest);
            },
            () =>
            {
                Formed = formation;
                WhenFormed(formation);
            });
    }

    /// <summary>The cluster has this directory on record: it follows group 0 from here on, which tells it what it gets.</summary>
    private void Join(Hello answer)
    {
        if (answer.FeatureLevel > _maxLevel)
        {
            throw FormationFaults.LevelIsTooHigh(_self, answer.FeatureLevel, _maxLevel);
        }

        _isForming = true;
        Write(
            manifest =>
            {
                manifest.Format = Math.Max(manifest.Format, answer.FeatureLevel + NodeRecovery.FormatOfLevelZero);
                manifest.FeatureLevel = answer.FeatureLevel;
                manifest.Formation = answer.Formation;
                manifest.NewestMap = answer.Map;
                manifest.Proposed = null;
                manifest.HasJoined = true;
                HostedReplicas.Add(manifest, GroupId.System, new ReplicaId(answer.Map.Nodes.First(node => node.Member.Id == _self.Id).SystemReplica));
            },
            () =>
            {
                _hasJoined = true;
                Formed = answer.Formation;
                WhenFormed(answer.Formation);
            });
    }

    private void Keep(Manifest manifest)
    {
        manifest.ConfiguredPeers.Clear();
        manifest.ConfiguredPeers.Add(_list.Addresses);
    }

    private void Write(Action<Manifest> change, Action then)
    {
        _isWriting = true;
        _save(change, () =>
        {
            _isWriting = false;
            _nextMicros = long.MinValue;
            then();
            GoOn();
        });
    }

    private void Send(string address, Hello hello)
    {
        hello.Sender = _self;
        hello.Settings = _settings;
        hello.PeerCount = (uint)_list.Count;
        hello.Joins = _joins;
        hello.IsSorting = _list.IsSorting;
        hello.Known.Add(_list.Members);
        hello.Formation = Formed;
        hello.Level = new NodeLevel { Node = _self.Id, Supported = _maxLevel };
        hello.IsForming = Formed is not null && !IsOver;
        if (_proposed is not null && _list.Confirms(_proposed))
        {
            hello.Proposed = _proposed.ClusterId;
        }

        var frame = new ArrayBufferWriter<byte>();
        new PeerFrame(FrameKind.Hello, new NodeId(_self.Id), new Incarnation(_self.Incarnation), ClusterTag: 0).Write(frame);
        hello.WriteTo(frame);
        SeedConnections.Send(address, frame.WrittenSpan);
    }

    private static string Describe(IEnumerable<Member> nodes) => string.Join(
        ", ", nodes.DistinctBy(node => node.Id).Select(node => string.Create(CultureInfo.InvariantCulture, $"node {node.Id} ({node.Address})")));
}
