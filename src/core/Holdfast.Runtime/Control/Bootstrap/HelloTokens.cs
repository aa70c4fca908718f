namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>
/// Numbers the hellos sent to listed addresses. A reply counts only if its hello is newer than the last one answered, so a reply from
/// before a node lost its disk can't overwrite a later one.
/// </summary>
/// <param name="start">Differs for each start of the node: what an earlier process of it asked for counts no more.</param>
internal sealed class HelloTokens(ulong start)
{
    private const int AddressBits = 16;

    private readonly List<(string Address, ulong Answered)> _asked = [];
    private ulong _round;

    /// <summary>Begins a round: its answers are later than those of all rounds before.</summary>
    public void BeginRound() => _round++;

    /// <summary>The number of this round's question to an address.</summary>
    public ulong TokenOf(string address)
    {
        int at = _asked.FindIndex(asked => asked.Address == address);
        if (at < 0)
        {
            at = _asked.Count;
            _asked.Add((address, 0));
        }

        return unchecked(start + (_round << AddressBits) + (ulong)at);
    }

    /// <summary>The address that a question went to; null for a number that was never given.</summary>
    public string? Find(ulong token) => TrySplit(token, out int at, out _) ? _asked[at].Address : null;

    /// <summary>The address that an answer came from; null when it was not asked for, or a later one was heard already.</summary>
    public string? Take(ulong echo)
    {
        if (!TrySplit(echo, out int at, out ulong round) || round <= _asked[at].Answered)
        {
            return null;
        }

        _asked[at] = (_asked[at].Address, round);
        return _asked[at].Address;
    }

    private bool TrySplit(ulong token, out int at, out ulong round)
    {
        ulong number = unchecked(token - start);
        at = (int)(number & ((1UL << AddressBits) - 1));
        round = number >> AddressBits;
        return at < _asked.Count && round <= _round;
    }
}
