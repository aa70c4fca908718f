using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Peers.Liveness;

/// <summary>
/// The heartbeats from another node to this one: expands a frame into its groups' heartbeats, gathers the groups' answers, and
/// sends one answer when all of them are the plain ones; otherwise each goes as a message of its own.
/// </summary>
internal sealed class HeartbeatReceiver(ITransport transport, PeerHandle peer, PeerFrame header)
{
    /// <summary>Twice what a sender remembers, so that a list that it leans on is here.</summary>
    private const int Remembered = 32;

    private readonly HeartbeatLists _known = new(Remembered);
    private readonly Dictionary<GroupId, Message> _answers = [];
    private readonly List<GroupHeartbeat> _read = [];
    private readonly List<ulong> _open = [];
    private readonly List<(ulong Epoch, bool MayHold)> _plain = [];
    private readonly ArrayBufferWriter<byte> _frame = new(64);

    private int _keptLength;
    private int _beatsInSilence;
    private ulong? _held;

    /// <summary>
    /// From here on, the answer for the most groups is kept as a sign of life. Who says nothing is owed no answer: two beats, since those of two nodes
    /// don't fall together.
    /// </summary>
    public void Beat()
    {
        _beatsInSilence = _keptLength > 0 ? 0 : _beatsInSilence + 1;
        _keptLength = 0;
        if (_beatsInSilence == 2)
        {
            transport.Keep(peer, LifeSign.Answer, default);
        }
    }

    /// <summary>
    /// The heartbeats that a frame stands for, until the next one is expanded; none when it is malformed, or leans on a list that is not
    /// known here.
    /// </summary>
    public ReadOnlySpan<GroupHeartbeat> Expand(ReadOnlySpan<byte> body)
    {
        _read.Clear();
        if (!HeartbeatFrame.TryRead(body, out ulong epoch, _read))
        {
            return default;
        }

        HeartbeatList? list = _known.Find(epoch);
        if (list is null && _read.Count == 0)
        {
            SendAnswer(epoch, isKnown: false);
            return default;
        }

        list ??= _known.Remember(epoch, CollectionsMarshal.AsSpan(_read));
        _open.Add(epoch);
        return list.Heartbeats;
    }

    /// <summary>All groups of the frame that was expanded last gave the plain answer: none of them is added.</summary>
    /// <param name="mayHold">Whether a reply that repeats an earlier one may wait for <see cref="SendHeld"/>.</param>
    public void AnswerPlainly(bool mayHold)
    {
        // A leader omits the list only after it has received a reply to the same terms and rounds. So no read or lease waits for this one.
        _plain.Add((_open[^1], mayHold && _read.Count == 0));
        _open.RemoveAt(_open.Count - 1);
    }

    /// <summary>Sends the reply that was held back, if there is one.</summary>
    public void SendHeld()
    {
        if (_held is { } epoch)
        {
            _held = null;
            WriteAnswer(epoch, isKnown: true);
            transport.Send(peer, TransportLane.Liveness, _frame.WrittenSpan);
        }
    }

    /// <summary>A group's answer to its heartbeat.</summary>
    public void Add(GroupId group, in Message answer) => _answers[group] = answer;

    /// <summary>Answers the frames that came; answers that a frame's does not stand for go to <paramref name="single"/>.</summary>
    public void Flush(Action<GroupId, Message> single)
    {
        foreach ((ulong epoch, bool mayHold) in _plain)
        {
            if (mayHold && (_held ?? epoch) == epoch)
            {
                _held = epoch;
                WriteAnswer(epoch, isKnown: true);
                KeepAnswer(epoch);
            }
            else
            {
                SendAnswer(epoch, isKnown: true);
            }
        }

        _plain.Clear();
        if (_open.Count > 0 || _answers.Count > 0)
        {
            FlushOpen(single);
        }
    }

    private void FlushOpen(Action<GroupId, Message> single)
    {
        foreach (ulong epoch in _open)
        {
            if (_known.Find(epoch) is { } list && AreAnsweredPlainly(list.Heartbeats))
            {
                SendAnswer(epoch, isKnown: true);
                foreach (ref readonly GroupHeartbeat heartbeat in list.Heartbeats)
                {
                    _answers.Remove(heartbeat.Group);
                }
            }
        }

        foreach ((GroupId group, Message answer) in _answers)
        {
            single(group, answer);
        }

        _open.Clear();
        _answers.Clear();
    }

    private bool AreAnsweredPlainly(ReadOnlySpan<GroupHeartbeat> heartbeats)
    {
        foreach (ref readonly GroupHeartbeat heartbeat in heartbeats)
        {
            if (!_answers.TryGetValue(heartbeat.Group, out Message answer)
                || answer.From != heartbeat.To || answer.To != heartbeat.From
                || answer.Term != heartbeat.Term || answer.Round != heartbeat.Round)
            {
                return false;
            }
        }

        return true;
    }

    private void SendAnswer(ulong epoch, bool isKnown)
    {
        WriteAnswer(epoch, isKnown);
        transport.Send(peer, TransportLane.Liveness, _frame.WrittenSpan);
        if (isKnown)
        {
            KeepAnswer(epoch);
        }
    }

    private void WriteAnswer(ulong epoch, bool isKnown)
    {
        _frame.ResetWrittenCount();
        header.Write(_frame);
        HeartbeatFrame.WriteAnswer(_frame, epoch, isKnown);
    }

    /// <summary>Keeps the reply that was written last as the sign of life, unless one for more groups is kept.</summary>
    private void KeepAnswer(ulong epoch)
    {
        if (_known.Find(epoch) is { Heartbeats.Length: int length } && length > _keptLength)
        {
            _keptLength = length;
            transport.Keep(peer, LifeSign.Answer, _frame.WrittenSpan);
        }
    }
}
