using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Primitives;

namespace Holdfast.Resp.Replies;

/// <summary>The pending commands in their order, each with a number that grows by one. A pipeline borrows a larger ring.</summary>
internal sealed class PendingQueue
{
    private readonly PendingCommand[] _own = new PendingCommand[4];
    private PendingCommand[] _items;
    private int _expectedLength;
    private ulong _lastTrimmed;
    private ulong _head;
    private ulong _tail;

    public PendingQueue() => _items = _own;

    /// <summary>How many commands are pending.</summary>
    public int Count => (int)(_tail - _head);

    /// <summary>The number of the first pending command, or of the next one when none is.</summary>
    public ulong First => _head;

    /// <summary>The number of the next command.</summary>
    public ulong Next => _tail;

    /// <summary>A pending command. The reference holds until the next <see cref="Add"/>.</summary>
    public ref PendingCommand this[ulong number]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            Invariant.Require(number - _head < _tail - _head, "a reply belongs to a pending command");
            return ref _items[(int)number & (_items.Length - 1)];
        }
    }

    /// <summary>Appends a command, whose number is <see cref="Next"/> before the call.</summary>
    public ref PendingCommand Add()
    {
        if (Count == _items.Length)
        {
            Grow();
        }

        ref PendingCommand command = ref _items[_tail++ & (ulong)(_items.Length - 1)];
        command = default;
        return ref command;
    }

    /// <summary>Removes the first command.</summary>
    public void RemoveFirst()
    {
        this[_head] = default;
        _head++;
    }

    /// <summary>Returns the borrowed ring if no command is pending, so that an idle connection stays small.</summary>
    public void Trim()
    {
        if (Count == 0 && _items != _own)
        {
            _expectedLength = (int)Math.Min((ulong)_items.Length, _tail - _lastTrimmed);
            _lastTrimmed = _tail;
            Replace(_own);
        }
    }

    private void Grow()
    {
        // The next pipeline is probably about as long as the last one. The pool's lengths are powers of two.
        PendingCommand[] larger = ArrayPool<PendingCommand>.Shared.Rent(Math.Max(_items.Length * 2, _expectedLength));
        for (ulong number = _head; number != _tail; number++)
        {
            larger[number & (ulong)(larger.Length - 1)] = _items[number & (ulong)(_items.Length - 1)];
        }

        Array.Clear(_items);
        Replace(larger);
    }

    private void Replace(PendingCommand[] items)
    {
        if (_items != _own)
        {
            ArrayPool<PendingCommand>.Shared.Return(_items);
        }

        _items = items;
    }
}
