using System.Buffers;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>Who waits for elements, as a partition's leader keeps them.</summary>
/// <param name="measure">The type and length of what a key holds.</param>
internal sealed class FakeWaiters(Func<string, (KeyType Type, long Length)> measure, Func<long> nowMs)
{
    private readonly List<Waiter> _waiters = [];
    private readonly List<(string Key, UInt128 Ticket)> _turns = [];

    /// <summary>How many wait.</summary>
    public int Count => _waiters.Count;

    /// <summary>Whether a key exists, and nobody waits for it or has a turn.</summary>
    public bool IsFree(string key) =>
        measure(key).Length > 0 && !_waiters.Exists(waiter => waiter.Key == key) && !_turns.Exists(turn => turn.Key == key);

    /// <summary>Takes a request to wait, or not to any more.</summary>
    public void Carry(in Request request, List<byte[]> replies)
    {
        Assert.True(ElementWait.TryRead(request.Operation, request.Value, out ElementWait wait));
        string key = Encoding.Latin1.GetString(request.Key);
        Remove(waiter => waiter.Key == key && waiter.Wait.Ticket == wait.Ticket, isTurn: false);
        _turns.Remove((key, wait.Ticket));
        (KeyType type, long length) = measure(key);
        Waiter added = new(key, wait, request.Id, nowMs() + request.Argument, replies, (type, length));
        if (request.Argument == 0 || (wait is { HasWaited: false, Stream: null } && length > 0 && type != wait.Type))
        {
            added.Answer(isTurn: request.Argument > 0);
        }
        else
        {
            _waiters.Add(added);
        }
    }

    /// <summary>Answers those whose turn or end has come.</summary>
    public void Serve()
    {
        Remove(waiter => waiter.UntilMs <= nowMs(), isTurn: false);
        foreach (Waiter waiter in _waiters.OrderBy(waiter => waiter.Wait.Ticket).ToArray())
        {
            (KeyType type, long length) = measure(waiter.Key);

            // Readers of streams are woken more often than need be, which they must bear.
            if (waiter.Wait.Stream is not null ? (type, length) != waiter.Found : type == waiter.Wait.Type && length > _turns.Count(turn => turn.Key == waiter.Key))
            {
                _turns.Add((waiter.Key, waiter.Wait.Ticket));
                _waiters.Remove(waiter);
                int served = _turns.Count(turn => turn.Key == waiter.Key) + _waiters.Count(other => other.Key == waiter.Key);
                waiter.Answer(isTurn: true, more: length > served ? ReplyFlags.More : ReplyFlags.None);
            }
        }
    }

    /// <summary>Nobody may wait here any more.</summary>
    public void Refuse(FaultCode fault)
    {
        _waiters.ForEach(waiter => waiter.Answer(isTurn: false, fault));
        _waiters.Clear();
    }

    private void Remove(Predicate<Waiter> match, bool isTurn)
    {
        _waiters.FindAll(match).ForEach(waiter => waiter.Answer(isTurn));
        _waiters.RemoveAll(match);
    }

    private sealed record Waiter(string Key, ElementWait Wait, ulong Id, long UntilMs, List<byte[]> Replies, (KeyType, long) Found)
    {
        public void Answer(bool isTurn, FaultCode fault = FaultCode.None, ReplyFlags more = ReplyFlags.None)
        {
            ArrayBufferWriter<byte> output = new();
            new Reply { Id = Id, Fault = fault, Flags = isTurn ? ReplyFlags.Found | more : ReplyFlags.None }.Write(output);
            Replies.Add(output.WrittenSpan.ToArray());
        }
    }
}
