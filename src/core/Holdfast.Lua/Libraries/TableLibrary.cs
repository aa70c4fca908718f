namespace Holdfast.Lua;

internal static class TableLibrary
{
    internal static void Fill(LuaTable library)
    {
        library.Set("concat", Concat);
        library.Set("foreach", ForEach);
        library.Set("foreachi", ForEachIndex);
        library.Set("getn", call => call.Push((double)call.Table(1).Length));
        library.Set("insert", Insert);
        library.Set("maxn", MaxIndex);
        library.Set("remove", Remove);
        library.Set("setn", SetLength);
        library.Set("sort", Sort);
    }

    private static LuaValue Index(int i) => new((double)i);

    private static void Concat(LuaCall call)
    {
        var table = call.Table(1);
        var separator = call[2].IsNil ? LuaString.Empty : call.Text(2);
        var first = call.IntegerOr(3, 1);
        var last = call[4].IsNil ? table.Length : call.Integer(4);
        var buffer = call.State.Buffer.Start();
        for (long i = first; i <= last; i++)
        {
            var value = table[(int)i];
            if (value.Ref is LuaString s)
            {
                buffer.Add(s.Bytes);
            }
            else if (value.IsNumber)
            {
                buffer.Add(value.Num);
            }
            else
            {
                throw call.Error($"invalid value ({value.TypeName}) at index {i} in table for 'concat'");
            }

            if (i != last)
            {
                buffer.Add(separator.Bytes);
            }

            call.State.Work(1);
        }

        call.Push(buffer.ToValue());
    }

    private static LuaValue Function(LuaCall call, int i) => call[i].Ref is LuaFunction ? call[i] : throw call.WrongType(i, "function");

    private static void ForEach(LuaCall call)
    {
        var table = call.Table(1);
        var function = Function(call, 2);
        var key = default(LuaValue);
        while (table.Next(ref key, out var value) == true)
        {
            var result = call.Thread.Call(function, key, value);
            if (!result.IsNil)
            {
                call.Push(result);
                return;
            }
        }
    }

    private static void ForEachIndex(LuaCall call)
    {
        var table = call.Table(1);
        var function = Function(call, 2);
        var count = table.Length;
        for (var i = 1; i <= count; i++)
        {
            var result = call.Thread.Call(function, Index(i), table[i]);
            if (!result.IsNil)
            {
                call.Push(result);
                return;
            }
        }
    }

    private static void Insert(LuaCall call)
    {
        var table = call.Table(1);
        var end = table.Length + 1;
        if (call.Count == 2)
        {
            call.Thread.SetRaw(table, Index(end), call[2]);
            return;
        }

        if (call.Count != 3)
        {
            throw call.Error("wrong number of arguments to 'insert'");
        }

        var at = call.Integer(2);
        end = Math.Max(end, at);
        for (var i = end; i > at; i--)
        {
            CountMove(call, (long)i - at);
            call.Thread.SetRaw(table, Index(i), table[i - 1]);
        }

        call.Thread.SetRaw(table, Index(at), call[3]);
    }

    // Steps are taken during the loop, so that a long one can be paused or stopped.
    private static void CountMove(LuaCall call, long remaining) => call.State.Work(remaining % 4 == 0 ? 1 : 0);

    private static void Remove(LuaCall call)
    {
        var table = call.Table(1);
        var end = table.Length;
        var at = call.IntegerOr(2, end);
        if (at < 1 || at > end)
        {
            return;
        }

        call.Push(table[at]);
        for (; at < end; at++)
        {
            CountMove(call, end - at);
            call.Thread.SetRaw(table, Index(at), table[at + 1]);
        }

        call.Thread.SetRaw(table, Index(end), default);
    }

    private static void MaxIndex(LuaCall call)
    {
        var table = call.Table(1);
        var most = 0.0;
        var position = 0;
        while ((position = table.NextFrom(position, out var key, out _)) >= 0)
        {
            most = key.IsNumber ? Math.Max(most, key.Num) : most;
            call.State.Work(1);
        }

        call.Push(most);
    }

    private static void SetLength(LuaCall call)
    {
        call.Table(1);
        throw call.Error("'setn' is obsolete");
    }

    private static void Sort(LuaCall call)
    {
        var table = call.Table(1);
        var order = call[2].IsNil ? default : Function(call, 2);
        new Quicksort(call.Thread, table, order).Sort(1, table.Length);
    }
}
