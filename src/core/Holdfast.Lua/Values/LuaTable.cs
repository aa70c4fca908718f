using System.Runtime.CompilerServices;

namespace Holdfast.Lua;

/// <summary>
/// A table with an array part and a hash part, laid out as in Lua 5.1: chained scatter with Brent's variation. So <c>pairs</c>
/// and <c>#</c> answer as they do there, on which scripts have come to rely.
/// </summary>
public sealed partial class LuaTable
{
    private struct Node
    {
        internal LuaValue Key;
        internal LuaValue Value;
        internal int Next;
    }

    private const int NodeSize = 40;
    private const int ValueSize = 16;
    private const int MaxKept = 8;
    private const int CheapHops = 16;
    private const int CheapBytes = 1024;
    private const int HeaderSize = 72;

    // Never written: a table without a hash part has this one.
    private static readonly Node[] NoNodes = [new Node { Next = -1 }];

    private readonly LuaState _owner;
    private LuaValue[] _array;
    private Node[] _nodes = NoNodes;
    private int _lastFree;
    private LuaTable? _metatable;
    private bool _readOnly;

    internal readonly int Id;
    internal int Seen;

    internal LuaTable(LuaState owner, int id, int arraySize, int hashSize)
    {
        _owner = owner;
        Id = id;
        _array = arraySize == 0 ? [] : new LuaValue[arraySize];
        if (hashSize > 0)
        {
            NewNodes(hashSize);
        }

        owner.Allocate(Size);
    }

    /// <summary>What it holds, without what it refers to.</summary>
    internal int Size => HeaderSize + (_array.Length * ValueSize) + (ReferenceEquals(_nodes, NoNodes) ? 0 : _nodes.Length * NodeSize);

    /// <summary>Neither a metatable nor a lock is in the way of reads and writes.</summary>
    internal bool IsPlain { get; private set; } = true;

    internal LuaTable? Metatable
    {
        get => _metatable;
        set
        {
            _metatable = value;
            IsPlain = value is null && !_readOnly;
        }
    }

    internal bool IsReadOnly
    {
        get => _readOnly;
        set
        {
            _readOnly = value;
            IsPlain = _metatable is null && !value;
        }
    }

    public LuaValue this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => (uint)(index - 1) < (uint)_array.Length ? _array[index - 1] : ReferenceEquals(_nodes, NoNodes) ? default : Get((double)index);
    }

    public LuaValue this[ReadOnlySpan<byte> name]
    {
        get
        {
            var hash = LuaString.HashOf(name);
            for (var i = hash & (_nodes.Length - 1); i >= 0; i = _nodes[i].Next)
            {
                if (_nodes[i].Key.Ref is LuaString s && s.Hash == hash && s.Bytes.AsSpan().SequenceEqual(name))
                {
                    return _nodes[i].Value;
                }
            }

            return default;
        }
    }

    public void Set(int index, LuaValue value) => Set(new LuaValue((double)index), value);

    public void Set(int index, ReadOnlySpan<byte> text) => Set(index, _owner.NewString(text));

    public void Set(string name, LuaValue value) => Set(new LuaValue(LuaString.From(name)), value);

    public void Set(string name, ReadOnlySpan<byte> text) => Set(name, _owner.NewString(text));

    public void Set(string name, HostFunction function) => Set(name, _owner.NewFunction(function));


    /// <summary>The next entry of a walk through a table that begins at position 0. False at the end.</summary>
    public bool TryNext(ref int position, out LuaValue key, out LuaValue value)
    {
        position = NextFrom(position, out key, out value);
        return position >= 0;
    }

    /// <summary>Sets a field whose name is already a value, for names that come again and again.</summary>
    /// <exception cref="ArgumentException">The key is nil or not a number, which no table has.</exception>
    public void Set(in LuaValue key, in LuaValue value)
    {
        if (key.IsNil || (key.IsNumber && double.IsNaN(key.Num)))
        {
            throw new ArgumentException("A table has no key that is nil or not a number.", nameof(key));
        }

        var counted = _owner.Adopt(value);
        Slot(_owner.Adopt(key)) = counted;
    }

    internal LuaValue Get(LuaString key)
    {
        var hash = key.Hash;
        var i = hash & (_nodes.Length - 1);
        for (var hops = 0; i >= 0; hops++)
        {
            ref var node = ref _nodes[i];
            if (ReferenceEquals(node.Key.Ref, key))
            {
                return node.Value;
            }

            if (hops == CheapHops || (node.Key.Ref is LuaString s && s.Hash == hash && (key.Length > CheapBytes || s.Equals(key))))
            {
                i = hops < CheapHops && key.Length <= CheapBytes ? i : FindNode(new LuaValue(key));
                return i < 0 ? default : _nodes[i].Value;
            }

            i = node.Next;
        }

        return default;
    }

    internal LuaValue Get(double key)
    {
        var index = (int)key;
        if (index == key && (uint)(index - 1) < (uint)_array.Length)
        {
            return _array[index - 1];
        }

        var i = FindNode(new LuaValue(key));
        return i < 0 ? default : _nodes[i].Value;
    }

    internal LuaValue Get(in LuaValue key)
    {
        if (key.IsNumber)
        {
            return Get(key.Num);
        }

        if (key.Ref is LuaString s)
        {
            return Get(s);
        }

        var i = key.IsNil ? -1 : FindNode(key);
        return i < 0 ? default : _nodes[i].Value;
    }

    /// <summary>The node of a key, or -1. Keys that share a place, or are long, count as work: scripts may choose them to.</summary>
    private int FindNode(in LuaValue key)
    {
        var i = MainPosition(key);
        var hops = 0;
        while (i >= 0 && !LuaValue.RawEquals(_nodes[i].Key, key))
        {
            i = _nodes[i].Next;
            hops++;
        }

        if (hops > CheapHops || key.Ref is LuaString { Length: > CheapBytes })
        {
            _owner.Work((hops / 4) + (key.Bytes.Length / 64));
        }

        return i;
    }

    /// <summary>The place of a key's value, made if there is none. The key is neither nil nor NaN.</summary>
    internal ref LuaValue Slot(in LuaValue key)
    {
        if (key.IsNumber)
        {
            var index = (int)key.Num;
            if (index == key.Num && (uint)(index - 1) < (uint)_array.Length)
            {
                return ref _array[index - 1];
            }
        }

        var i = FindNode(key);
        return ref i >= 0 ? ref _nodes[i].Value : ref NewKey(key);
    }

    /// <summary>The length as <c>#</c> has it: some index with a value that is followed by none.</summary>
    internal int Length
    {
        get
        {
            var high = _array.Length;
            if (high > 0 && _array[high - 1].IsNil)
            {
                var low = 0;
                while (high - low > 1)
                {
                    var middle = (low + high) >>> 1;
                    if (_array[middle - 1].IsNil)
                    {
                        high = middle;
                    }
                    else
                    {
                        low = middle;
                    }
                }

                return low;
            }

            return ReferenceEquals(_nodes, NoNodes) ? high : SearchPastArray(high);
        }
    }

    private int SearchPastArray(int low)
    {
        var high = low + 1L;
        while (!Get((double)high).IsNil)
        {
            low = (int)high;
            high *= 2;
            if (high > int.MaxValue)
            {
                // Built to mislead the search: count one by one.
                for (low = 1; !Get((double)low).IsNil;)
                {
                    low++;
                }

                _owner.Charge(low);
                return low - 1;
            }
        }

        while (high - low > 1)
        {
            var middle = (low + high) / 2;
            if (Get((double)middle).IsNil)
            {
                high = middle;
            }
            else
            {
                low = (int)middle;
            }
        }

        return low;
    }

    /// <summary>The entry that follows a key's, or the first one after nil. False at the end; null if the key isn't there.</summary>
    internal bool? Next(ref LuaValue key, out LuaValue value)
    {
        var i = 0;
        if (!key.IsNil)
        {
            i = (int)key.Num;
            if (!key.IsNumber || i != key.Num || (uint)(i - 1) >= (uint)_array.Length)
            {
                i = FindNode(key);
                if (i < 0)
                {
                    value = default;
                    return null;
                }

                i += _array.Length + 1;
            }
        }

        var next = NextFrom(i, out key, out value);
        if (next - i > CheapHops)
        {
            _owner.Work((next - i) / 8);
        }

        return next >= 0;
    }

    /// <summary>The first entry from a position on, and the position after it, or -1 at the end.</summary>
    internal int NextFrom(int position, out LuaValue key, out LuaValue value)
    {
        var next = FindEntry(position, out key, out value);

        // A table keeps its size when its entries are removed.
        _owner.Charge((next < 0 ? Capacity : next) - position);
        return next;
    }

    /// <summary>The number of places that a walk through it looks at.</summary>
    public int Capacity => _array.Length + _nodes.Length;

    private int FindEntry(int position, out LuaValue key, out LuaValue value)
    {
        for (; position < _array.Length; position++)
        {
            if (!_array[position].IsNil)
            {
                key = new LuaValue((double)(position + 1));
                value = _array[position];
                return position + 1;
            }
        }

        for (var i = position - _array.Length; i < _nodes.Length; i++)
        {
            if (!_nodes[i].Value.IsNil)
            {
                key = _nodes[i].Key;
                value = _nodes[i].Value;
                return _array.Length + i + 1;
            }
        }

        key = value = default;
        return -1;
    }

    internal void ForEachValue(Action<LuaValue> look)
    {
        foreach (ref var value in _array.AsSpan())
        {
            look(value);
        }

        foreach (ref var node in _nodes.AsSpan())
        {
            look(node.Key);
            look(node.Value);
        }

        look(new LuaValue((object?)_metatable));
    }

    /// <summary>Makes it an empty table again, with room for as many elements.</summary>
    internal void Renew(int arraySize)
    {
        Metatable = null;
        _nodes = NoNodes;
        _lastFree = 0;
        if (arraySize > _array.Length || _array.Length > MaxKept)
        {
            _array = new LuaValue[arraySize];
        }
        else
        {
            Array.Clear(_array);
        }
    }
}
