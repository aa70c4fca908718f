namespace Holdfast.Lua;

/// <summary>The quicksort of Lua 5.1, step by step, since the order of equal elements and of the comparisons shows.</summary>
internal sealed class Quicksort(LuaThread thread, LuaTable table, LuaValue order)
{
    internal void Sort(int low, int high)
    {
        while (low < high)
        {
            OrderPair(low, high);
            if (high - low == 1)
            {
                break;
            }

            var middle = (low + high) / 2;
            if (!OrderPair(low, middle))
            {
                OrderPair(middle, high);
            }

            if (high - low == 2)
            {
                break;
            }

            var i = Partition(low, high, middle);
            if (i - low < high - i)
            {
                Sort(low, i - 1);
                low = i + 1;
            }
            else
            {
                Sort(i + 1, high);
                high = i - 1;
            }
        }
    }

    private int Partition(int low, int high, int middle)
    {
        var pivot = table[middle];
        Swap(middle, high - 1);
        var i = low;
        var j = high - 1;
        while (true)
        {
            while (IsLess(table[++i], pivot))
            {
                Check(i <= high);
            }

            while (IsLess(pivot, table[--j]))
            {
                Check(j >= low);
            }

            if (j < i)
            {
                Swap(high - 1, i);
                return i;
            }

            Swap(i, j);
        }
    }

    private bool OrderPair(int first, int second)
    {
        var isWrong = IsLess(table[second], table[first]);
        if (isWrong)
        {
            Swap(first, second);
        }

        return isWrong;
    }

    private bool IsLess(in LuaValue a, in LuaValue b)
    {
        thread.State.Work(1);
        return order.IsNil ? thread.IsLess(a, b) : thread.Call(order, a, b).IsTrue;
    }

    private void Swap(int a, int b)
    {
        var value = table[a];
        thread.SetRaw(table, new LuaValue((double)a), table[b]);
        thread.SetRaw(table, new LuaValue((double)b), value);
    }

    private void Check(bool isInside)
    {
        if (!isInside)
        {
            throw new LuaException(thread.Where(1) + "invalid order function for sorting");
        }
    }
}
