using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>Something to ask about a lock's key.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="Value">The request's value.</param>
/// <param name="Argument">The request's argument.</param>
public readonly record struct LockStep(Operation Operation, byte[] Value, long Argument = 0);

/// <summary>
/// An attempt to get a lock, as whoever asks for one makes it: it stands in line until it is its turn, then takes the lock with a write like any other. Where somebody else was faster
/// it waits again, in its old place. Its caller asks what <see cref="Next"/> says and gives the answer to <see cref="Take"/>, until it has the lock or <see cref="IsOver"/>. A step that
/// failed is asked again by calling <see cref="Next"/> again. Not thread-safe.
/// </summary>
/// <param name="key">The lock's key.</param>
/// <param name="name">Who wants it, for people.</param>
/// <param name="milliseconds">How long it is kept unless it is renewed.</param>
/// <param name="id">A number that no other attempt has.</param>
/// <param name="isRepeated">Whether it may have been made before, and have got the lock: then it looks first, since it would wait for itself.</param>
public sealed class LockAttempt(byte[] key, string name, long milliseconds, ulong id, bool isRepeated = false)
{
    /// <summary>Who waits longer asks again, so that one that was forgotten somewhere doesn't wait for ever, and a node that stops isn't held up.</summary>
    public const long MostWaitMs = 1_000;

    private readonly byte[] _holder = LockHolder.Of(id, name);
    private readonly bool _isRepeated = isRepeated;
    private bool _looks = isRepeated;
    private ulong _arrival;
    private bool _isTurn;
    private bool _isLast;

    /// <summary>The lock's token, once it has the lock.</summary>
    public Revision Token { get; private set; }

    /// <summary>Whether it ended without the lock.</summary>
    public bool IsOver { get; private set; }

    /// <summary>The token of who has the lock, when it ended so; none: the key holds something else.</summary>
    public Revision HeldToken { get; private set; }

    /// <summary>The name of who has the lock.</summary>
    public string HeldBy { get; private set; } = "";

    /// <summary>What to ask next.</summary>
    /// <param name="leftMs">How long it may still wait. With nothing left it tries once more, which tells who has the lock.</param>
    /// <param name="mostMs">How long it may wait for one answer.</param>
    public LockStep Next(long leftMs, long mostMs = MostWaitMs)
    {
        _isLast = leftMs <= 0;
        return _isTurn || _isLast ? new LockStep(Operation.Call, LockCall.Lock(key, _holder, milliseconds))
            : _looks ? new LockStep(Operation.Get, [])
            : Await(Math.Min(leftMs, Math.Clamp(mostMs, 1, MostWaitMs)));
    }

    /// <summary>Gives up its place in the line. Nobody has to hear the answer.</summary>
    public LockStep Leave() => Await(0);

    /// <summary>Takes the answer to the last step, which was done.</summary>
    /// <param name="operation">What the step asked.</param>
    /// <param name="flags">The reply's flags.</param>
    /// <param name="number">The reply's number.</param>
    /// <param name="payload">The reply's payload.</param>
    public void Take(Operation operation, ReplyFlags flags, long number, ReadOnlySpan<byte> payload)
    {
        if (operation == Operation.AwaitAbsence)
        {
            _isTurn = (flags & ReplyFlags.Found) != ReplyFlags.None;
            _arrival = (ulong)number;

            // An earlier request with the same ID may have taken the lock in the meantime.
            _looks = _isRepeated && !_isTurn;
            return;
        }

        if (operation == Operation.Get)
        {
            _looks = false;
            _isTurn = LockValue.TryRead(payload, out LockValue present) && present.Holder.SequenceEqual(_holder);
            return;
        }

        _isTurn = false;
        if (LockCall.TryRead(payload, out LockValue held))
        {
            Token = held.Token;
            return;
        }

        IsOver = _isLast;
        (HeldToken, HeldBy) = (held.Token, LockHolder.NameOf(held.Holder));
    }

    private LockStep Await(long forMs)
    {
        byte[] wait = new byte[ElementWait.Size];
        new ElementWait(Type: null, HasWaited: false, new UInt128(_arrival, id)).Write(wait);
        return new LockStep(Operation.AwaitAbsence, wait, forMs);
    }
}
