using System.Numerics;
using System.Runtime.CompilerServices;

namespace Holdfast.Lua;

/// <summary>How the parts of a table grow.</summary>
public sealed partial class LuaTable
{
    private const int MaxBits = 26;

    private int MainPosition(in LuaValue key)
    {
        if (key.IsNumber)
        {
            if (key.Num == 0)
            {
                return 0;
            }

            var bits = BitConverter.DoubleToUInt64Bits(key.Num);
            return (int)(((uint)bits + (uint)(bits >> 32)) % (uint)((_nodes.Length - 1) | 1));
        }

        return key.Ref switch
        {
            LuaString s => s.Hash & (_nodes.Length - 1),
            LuaTable t => ByIdentity(t.Id),
            LuaFunction f => ByIdentity(f.Id),
            LuaThread t => ByIdentity(t.Id),
            _ => (ReferenceEquals(key.Ref, LuaValue.TrueTag) ? 1 : 0) & (_nodes.Length - 1),
        };
    }

    private int ByIdentity(int id) => (int)((uint)id % (uint)((_nodes.Length - 1) | 1));

    /// <summary>
    /// Puts a new key at its main position. If a key that belongs elsewhere is there, that one moves to a free node; else the new
    /// one takes the free node. Without a free node the table grows.
    /// </summary>
    private ref LuaValue NewKey(in LuaValue key)
    {
        var main = MainPosition(key);
        if (!_nodes[main].Value.IsNil || ReferenceEquals(_nodes, NoNodes))
        {
            var free = FreeNode();
            if (free < 0)
            {
                Rehash(key);
                return ref Slot(key);
            }

            var other = MainPosition(_nodes[main].Key);
            if (other != main)
            {
                while (_nodes[other].Next != main)
                {
                    other = _nodes[other].Next;
                }

                _nodes[other].Next = free;
                _nodes[free] = _nodes[main];
                _nodes[main].Next = -1;
                _nodes[main].Value = default;
            }
            else
            {
                _nodes[free].Next = _nodes[main].Next;
                _nodes[main].Next = free;
                main = free;
            }
        }

        _nodes[main].Key = key;
        return ref _nodes[main].Value;
    }

    private int FreeNode()
    {
        while (_lastFree-- > 0)
        {
            if (_nodes[_lastFree].Key.IsNil)
            {
                return _lastFree;
            }
        }

        return -1;
    }

    private void NewNodes(int size)
    {
        _nodes = new Node[BitOperations.RoundUpToPowerOf2((uint)size)];
        foreach (ref var node in _nodes.AsSpan())
        {
            node.Next = -1;
        }

        _lastFree = _nodes.Length;
    }

    /// <summary>Chooses sizes for all keys and a new one: the array part gets the largest n of which more than half is in use.</summary>
    private void Rehash(in LuaValue newKey)
    {
        Span<int> counts = stackalloc int[MaxBits + 1];
        counts.Clear();
        var indexes = 0;
        var total = 1;
        for (var i = 0; i < _array.Length; i++)
        {
            if (!_array[i].IsNil)
            {
                counts[CeilingLog2(i + 1)]++;
                indexes++;
                total++;
            }
        }

        foreach (ref var node in _nodes.AsSpan())
        {
            if (!node.Value.IsNil)
            {
                indexes += CountIndex(node.Key, counts);
                total++;
            }
        }

        indexes += CountIndex(newKey, counts);
        var size = 0;
        var inArray = 0;
        var sum = 0;
        for (int i = 0, power = 1; i <= MaxBits && power / 2 < indexes; i++, power *= 2)
        {
            sum += counts[i];
            if (sum > power / 2)
            {
                size = power;
                inArray = sum;
            }
        }

        Resize(size, total - inArray);
    }

    private static int CountIndex(in LuaValue key, Span<int> counts)
    {
        var index = (int)key.Num;
        if (!key.IsNumber || index != key.Num || index is <= 0 or > 1 << MaxBits)
        {
            return 0;
        }

        counts[CeilingLog2(index)]++;
        return 1;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int CeilingLog2(int x) => x == 1 ? 0 : BitOperations.Log2((uint)(x - 1)) + 1;

    /// <summary>Makes room for as many elements at once.</summary>
    internal void GrowArray(int size)
    {
        if (size > _array.Length)
        {
            Resize(size, ReferenceEquals(_nodes, NoNodes) ? 0 : _nodes.Length);
        }
    }

    private void Resize(int arraySize, int hashSize)
    {
        _owner.Allocate((arraySize * (long)ValueSize) + (hashSize * (long)NodeSize));
        var oldArray = _array;
        var oldNodes = _nodes;
        if (hashSize == 0)
        {
            _nodes = NoNodes;
            _lastFree = 0;
        }
        else
        {
            NewNodes(hashSize);
        }

        if (arraySize != oldArray.Length)
        {
            _array = new LuaValue[arraySize];
            Array.Copy(oldArray, _array, Math.Min(arraySize, oldArray.Length));
            for (var i = arraySize; i < oldArray.Length; i++)
            {
                if (!oldArray[i].IsNil)
                {
                    Slot(new LuaValue((double)(i + 1))) = oldArray[i];
                }
            }
        }

        for (var i = oldNodes.Length - 1; i >= 0; i--)
        {
            if (!oldNodes[i].Value.IsNil)
            {
                Slot(oldNodes[i].Key) = oldNodes[i].Value;
            }
        }
    }
}
