using System.Buffers;
using System.Runtime.InteropServices;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>
/// A large key that stays at its leader (docs/adr/0073). It records the requests that a run sends to the key. The leader executes that
/// list on a copy, and the next run finds the replies by position, for as long as it sends the same requests.
/// </summary>
/// <param name="copyCost">What fetching the whole key would cost (<see cref="KeyContent.CopyCost"/>).</param>
internal sealed class RemoteKey(long copyCost)
{
    private const int RoundTripCost = 64 * KeyContent.ElementCost;

    // The requests of the current run, and those that the leader has executed. A script is known by its number in the run.
    private readonly List<(ulong Script, byte[] Request)> _requests = [];
    private readonly List<(ulong Script, byte[] Request, ReadOnlyMemory<byte> Reply)> _answered = [];
    private readonly Dictionary<ulong, ReadOnlyMemory<byte>> _effects = [];
    private readonly ArrayBufferWriter<byte> _encoded = new();
    private Dictionary<byte[], Queue<ReadOnlyMemory<byte>>>? _guesses;
    private byte[]? _fetchedGuess;
    private ulong? _version;
    private long _wastedCost;
    private long _guessCost;

    /// <summary>The time at which the leader executes the requests. It stays the same, so that the replies do too.</summary>
    public ulong TimeMs { get; private set; }

    /// <summary>The size of the leader's last reply.</summary>
    public int Bytes { get; private set; }

    /// <summary>Whether the current run has sent a write.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Whether the current run differs from what the leader has executed.</summary>
    public bool IsMissed { get; private set; }

    /// <summary>Whether the current run's last request had neither a reply nor a guess.</summary>
    public bool LacksLastReply { get; private set; }

    /// <summary>How many replies of the current run are from the leader, and not made up here.</summary>
    public int KnownReplies { get; private set; }

    /// <summary>Whether the leader's next reply is for <see cref="EncodeLastRequest"/>.</summary>
    public bool AwaitsGuess { get; private set; }

    /// <summary>Whether the key has to be fetched after all: the requests or replies are too large, or the reruns cost too much.</summary>
    public bool IsAbandoned { get; set; }

    /// <summary>The script for which the leader has refused a long query, so that it must restart in slices; zero if none.</summary>
    public ulong LongScript { get; set; }

    /// <summary>A run with this <see cref="IKeyCopies.Version"/> and time uses the key.</summary>
    public void BeginRun(ulong version, ulong nowMs)
    {
        _requests.Clear();
        (HasWritten, IsMissed, LacksLastReply, KnownReplies) = (false, false, false, 0);
        (_guesses, _fetchedGuess) = (null, null);
        (TimeMs, _version) = (_version == version ? TimeMs : nowMs, version);
    }

    /// <summary>Records a request. Returns its reply or, once <see cref="IsMissed"/>, a guess at it; false if there is neither.</summary>
    public bool TryReply(ulong script, scoped Request request, bool isWrite, out Reply reply)
    {
        (request.Id, request.TimeoutMs) = (0, 0);
        _encoded.ResetWrittenCount();
        request.Write(_encoded);
        int position = _requests.Count;
        HasWritten |= isWrite;
        IsMissed = IsMissed || position == _answered.Count || _answered[position].Script != script
            || !_encoded.WrittenSpan.SequenceEqual(_answered[position].Request);
        _requests.Add((script, IsMissed ? _encoded.WrittenSpan.ToArray() : _answered[position].Request));
        KnownReplies += IsMissed ? 0 : 1;
        ReadOnlyMemory<byte> known = IsMissed ? Guess(position) : _answered[position].Reply;
        LacksLastReply = Reply.TryRead(known.Span, out reply, out _) != OperationStatus.Done;
        return !LacksLastReply;
    }

    /// <summary>A script has ended. If the leader has executed further requests for it, their effects must not be committed.</summary>
    public void EndScript(ulong script) =>
        IsMissed |= _requests.Count < _answered.Count && _answered[_requests.Count].Script == script;

    /// <summary>What a script did to the key, in the form that <see cref="RemoteDraft"/> describes.</summary>
    public Reply EffectsOf(ulong script)
    {
        Invariant.Require(!IsMissed, "only a run without misses is committed");
        _ = Reply.TryRead(_effects[script].Span, out Reply effects, out _);
        return effects;
    }

    /// <summary>Encodes the requests of the last run for the leader; null if the key <see cref="IsAbandoned"/> instead.</summary>
    public ArrayBufferWriter<byte>? EncodeRequests(int maxBytes, bool allowsLongQueries)
    {
        _wastedCost += _answered.Count == 0 ? 0 : RoundTripCost + ((long)_answered.Count * KeyContent.ElementCost);
        long bytes = _requests.Sum(static sent => (long)sent.Request.Length);
        IsAbandoned = _wastedCost > copyCost || bytes > maxBytes;
        if (IsAbandoned)
        {
            return null;
        }

        return Encode(_requests, (int)bytes, allowsLongQueries);
    }

    /// <summary>
    /// Encodes only the last request; null once such round trips have cost as much as a copy, or one was useless. Its reply is just a
    /// guess, because the leader doesn't see the run's writes.
    /// </summary>
    public ArrayBufferWriter<byte>? EncodeLastRequest()
    {
        AwaitsGuess = _guessCost < copyCost;
        _guessCost += AwaitsGuess ? RoundTripCost : 0;
        return AwaitsGuess ? Encode([_requests[^1]], _requests[^1].Request.Length, allowsLongQueries: true) : null;
    }

    /// <summary>Takes the leader's reply to <see cref="EncodeLastRequest"/>; null if it is useless.</summary>
    public void TakeGuess(byte[]? reply) =>
        (AwaitsGuess, _fetchedGuess, _guessCost) = (false, reply, reply is null ? copyCost : _guessCost);

    /// <summary>Hands over the reply from <see cref="TakeGuess"/>; false if there is none.</summary>
    public bool TryUseGuess(out Reply reply)
    {
        LacksLastReply = Reply.TryRead(_fetchedGuess, out reply, out _) != OperationStatus.Done;
        (KnownReplies, _fetchedGuess) = (KnownReplies + (LacksLastReply ? 0 : 1), null);
        return !LacksLastReply;
    }

    /// <summary>Takes the leader's reply to <see cref="EncodeRequests"/>.</summary>
    public void TakeReplies(ReadOnlyMemory<byte> replies)
    {
        Bytes = replies.Length;
        DropReplies();
        for (int i = 0; i < _requests.Count; i++)
        {
            (ulong script, byte[] request) = _requests[i];
            _answered.Add((script, request, Take(ref replies)));
            if (i + 1 == _requests.Count || _requests[i + 1].Script != script)
            {
                _effects[script] = Take(ref replies);
            }
        }
    }

    /// <summary>Frees the requests and the leader's last reply.</summary>
    public void Drop()
    {
        _requests.Clear();
        DropReplies();
    }

    private void DropReplies()
    {
        _answered.Clear();
        _effects.Clear();
        (_guesses, _fetchedGuess) = (null, null);
    }

    private static ArrayBufferWriter<byte> Encode(List<(ulong Script, byte[] Request)> requests, int bytes, bool allowsLongQueries)
    {
        var output = new ArrayBufferWriter<byte>(bytes + 1);
        output.Write([(byte)(allowsLongQueries ? 1 : 0)]);
        foreach ((ulong script, byte[] encoded) in requests)
        {
            _ = Request.TryRead(encoded, out Request request, out _);
            request.Id = script;
            request.Write(output);
        }

        return output;
    }

    private static ReadOnlyMemory<byte> Take(ref ReadOnlyMemory<byte> replies)
    {
        bool isRead = Reply.TryRead(replies.Span, out _, out int consumed) == OperationStatus.Done;
        Invariant.Require(isRead, "a leader replies to each request of a draft");
        ReadOnlyMemory<byte> first = replies[..consumed];
        replies = replies[consumed..];
        return first;
    }

    // Equal requests get their earlier replies in order, and then the last one again. So all scripts of a round advance in each run, and
    // a loop of pops continues.
    private ReadOnlyMemory<byte> Guess(int position)
    {
        if (_guesses is null)
        {
            _guesses = new(BytesComparer.Instance);
            foreach ((_, byte[] request, ReadOnlyMemory<byte> reply) in _answered)
            {
                (CollectionsMarshal.GetValueRefOrAddDefault(_guesses, request, out _) ??= new()).Enqueue(reply);
            }

            for (int used = 0; used < Math.Min(position, _answered.Count); used++)
            {
                _ = Next(_guesses[_answered[used].Request]);
            }
        }

        return _guesses.TryGetValue(_requests[position].Request, out Queue<ReadOnlyMemory<byte>>? replies) ? Next(replies) : default;
    }

    private static ReadOnlyMemory<byte> Next(Queue<ReadOnlyMemory<byte>> replies) =>
        replies.Count > 1 ? replies.Dequeue() : replies.Peek();
}
