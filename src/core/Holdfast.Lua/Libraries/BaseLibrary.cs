namespace Holdfast.Lua;

internal static class BaseLibrary
{
    /// <summary>What <c>pairs</c> and <c>ipairs</c> iterate with, which loops know by reference.</summary>
    internal static readonly HostFunction Next = NextEntry;

    internal static readonly HostFunction NextIndex = call =>
    {
        var index = call.Integer(2) + 1;
        var value = call.Table(1)[index];
        if (value.IsNil)
        {
            call.PushNil();
            return;
        }

        call.Push((double)index);
        call.Push(value);
    };

    internal static void Fill(LuaState state)
    {
        var globals = state.Globals;
        globals.Set("assert", Assert);
        globals.Set("collectgarbage", CollectGarbage);
        globals.Set("error", Error);
        globals.Set("gcinfo", call => call.Push(0.0));
        globals.Set("getmetatable", GetMetatable);
        globals.Set("load", ChunkLoading.Load);
        globals.Set("loadstring", ChunkLoading.LoadString);
        globals.Set("next", Next);
        globals.Set("pcall", ProtectedCall);
        globals.Set("rawequal", RawEqual);
        globals.Set("rawget", call => call.Push(call.Table(1).Get(call.Any(2))));
        globals.Set("rawset", RawSet);
        globals.Set("select", Select);
        globals.Set("setmetatable", SetMetatable);
        globals.Set("tonumber", ToNumber);
        globals.Set("tostring", call => call.Push(ToText(call.Thread, call.Any(1))));
        globals.Set("type", call => call.Push(TypeNames[(int)call.Any(1).Type]));
        globals.Set("unpack", Unpack);
        globals.Set("xpcall", ProtectedCallWithHandler);

        var next = state.NewFunction(Next);
        globals.Set("pairs", call => PushIterator(call, next, default));
        var nextIndex = state.NewFunction(NextIndex);
        globals.Set("ipairs", call => PushIterator(call, nextIndex, new LuaValue(0.0)));
    }

    private static readonly LuaString ErrorField = LuaString.From("err");

    private static readonly LuaValue[] TypeNames =
        [.. Enum.GetValues<LuaType>().Select(type => new LuaValue(LuaString.From(LuaValue.NameOf(type))))];

    private static void PushIterator(LuaCall call, LuaValue function, LuaValue start)
    {
        var table = call.Table(1);
        call.Push(function);
        call.Push(table);
        call.Push(start);
    }

    private static void NextEntry(LuaCall call)
    {
        var key = call[2];
        if (call.Table(1).Next(ref key, out var value) is not { } isThere)
        {
            throw call.Thread.OperationError("invalid key to 'next'");
        }

        call.Push(key);
        if (isThere)
        {
            call.Push(value);
        }
    }

    internal static void MissingGlobal(LuaCall call) =>
        throw call.Error($"Script attempted to access nonexistent global variable '{(call.Type(2) is LuaType.String or LuaType.Number ? call[2].ToString() : "")}'");

    private static void Assert(LuaCall call)
    {
        if (!call.Any(1).IsTrue)
        {
            throw call.Error(call[2].IsNil ? "assertion failed!" : call.Text(2).ToString());
        }

        for (var i = 1; i <= call.Count; i++)
        {
            call.Push(call[i]);
        }
    }

    private static void CollectGarbage(LuaCall call)
    {
        var option = call[1].IsNil ? "collect" : call.Text(1).ToString();
        if (option is not ("stop" or "restart" or "collect" or "count" or "step" or "setpause" or "setstepmul"))
        {
            throw call.ArgumentError(1, $"invalid option '{option}'");
        }

        call.Push(0.0);
    }

    private static void Error(LuaCall call)
    {
        var level = call.IntegerOr(2, 1);
        var value = call[1];
        if (value.Ref is LuaString or LuaValue.NumberTag && level > 0)
        {
            value = new LuaValue(LuaString.From([.. System.Text.Encoding.UTF8.GetBytes(call.Thread.Where(level)), .. call.Text(1).Bytes]));
        }

        throw new LuaException(value);
    }

    private static void GetMetatable(LuaCall call)
    {
        var metatable = call.Any(1).Ref is LuaString ? call.State.StringMetatable : call[1].Table?.Metatable;
        var shown = metatable?.Get(Names.Metatable) ?? default;
        call.Push(shown.IsNil && metatable is not null ? new LuaValue(metatable) : shown);
    }

    private static void SetMetatable(LuaCall call)
    {
        var table = call.Table(1);
        if (!(call[2].IsNil && call.Count >= 2) && call[2].Table is null)
        {
            throw call.ArgumentError(2, "nil or table expected");
        }

        if (table.Metatable?.Get(Names.Metatable).IsNil == false)
        {
            throw call.Error("cannot change a protected metatable");
        }

        if (table.IsReadOnly)
        {
            throw call.Thread.OperationError("Attempt to modify a readonly table");
        }

        table.Metatable = call[2].Table;
        call.Push(table);
    }

    private static void RawEqual(LuaCall call)
    {
        call.State.Charge(Math.Min(call.Bytes(1).Length, call.Bytes(2).Length) / 32);
        call.Push(LuaValue.RawEquals(call.Any(1), call.Any(2)));
    }

    private static void RawSet(LuaCall call)
    {
        var table = call.Table(1);
        call.Thread.SetRaw(table, call.Any(2), call.Any(3));
        call.Push(table);
    }

    private static void Select(LuaCall call)
    {
        if (call[1].Ref is LuaString { Length: > 0 } s && s.Bytes[0] == '#')
        {
            call.Push(call.Count - 1.0);
            return;
        }

        var n = call.Integer(1);
        n = n < 0 ? call.Count + n : n;
        if (n < 1)
        {
            throw call.ArgumentError(1, "index out of range");
        }

        for (var i = n + 1; i <= call.Count; i++)
        {
            call.Push(call[i]);
        }
    }

    private static void Unpack(LuaCall call)
    {
        var table = call.Table(1);
        var first = call.IntegerOr(2, 1);
        var last = call[3].IsNil ? table.Length : call.Integer(3);
        var count = (long)last - first + 1;
        if (count <= 0)
        {
            return;
        }

        if (count >= 8000)
        {
            throw call.Error("too many results to unpack");
        }

        call.State.Work((int)count / 4);
        for (var i = first; i <= last; i++)
        {
            call.Push(table[i]);
        }
    }

    private static void ToNumber(LuaCall call)
    {
        var @base = call.IntegerOr(2, 10);
        if (@base == 10)
        {
            if (call.Thread.TryNumber(call.Any(1), out var number))
            {
                call.Push(number);
                return;
            }

            call.PushNil();
            return;
        }

        call.State.Charge(call.Text(1).Length);
        var text = call.Text(1).Bytes.AsSpan().Trim(" \t\n\v\f\r"u8);
        if (@base is < 2 or > 36)
        {
            throw call.ArgumentError(2, "base out of range");
        }

        var negative = text.Length > 0 && text[0] == '-';
        text = negative || text.StartsWith("+"u8) ? text[1..] : text;
        text = @base == 16 && text.Length > 2 && text[0] == '0' && (text[1] | 0x20) == 'x' ? text[2..] : text;
        ulong sum = 0;
        var isNumber = text.Length > 0;
        foreach (var c in text)
        {
            var digit = char.IsAsciiLetterOrDigit((char)c) ? NumberText.HexDigit(c) : 99;
            isNumber &= digit < @base;
            var next = (UInt128)sum * (uint)@base + (uint)digit;
            sum = next > ulong.MaxValue || sum == ulong.MaxValue ? ulong.MaxValue : (ulong)next;
        }

        call.Push(isNumber ? new LuaValue((double)(negative && sum != ulong.MaxValue ? 0 - sum : sum)) : default);
    }

    internal static LuaValue ToText(LuaThread thread, in LuaValue value)
    {
        if (value.Ref is LuaString)
        {
            return value;
        }

        var handler = thread.MetamethodOf(value, Names.ToText);
        if (!handler.IsNil)
        {
            return thread.Call(handler, value, default);
        }

        if (value.IsNumber)
        {
            Span<byte> buffer = stackalloc byte[32];
            return thread.State.NewString(buffer[..NumberText.Format(value.Num, buffer)]);
        }

        var id = value.Ref switch
        {
            LuaTable t => t.Id,
            LuaFunction f => f.Id,
            LuaThread t => t.Id,
            _ => 0,
        };
        return new LuaValue(LuaString.From(value.Type switch
        {
            LuaType.Nil => "nil",
            LuaType.Boolean => value.IsTrue ? "true" : "false",
            LuaType.UserData => "userdata: (nil)",
            _ => $"{value.TypeName}: 0x{0x7f0000000000 + (id * 32L):x}",
        }));
    }

    /// <summary>
    /// The <c>pcall</c> of Redis: of an error that is a table it gives the field <c>err</c>. If that is no string, it comes after the table.
    /// </summary>
    private static void ProtectedCall(LuaCall call)
    {
        var thread = call.Thread;
        call.Push(true);
        var function = thread.Top;
        for (var i = 1; i <= Math.Max(call.Count, 1); i++)
        {
            call.Push(i <= call.Count ? call[i] : new LuaValue(true));
        }

        if (thread.TryCall(function))
        {
            return;
        }

        thread[function - 1] = new LuaValue(false);
        if (thread[function].Ref is LuaTable)
        {
            var error = thread.Index(thread[function], new LuaValue(ErrorField));
            if (error.Ref is LuaString or LuaValue.NumberTag)
            {
                thread[function] = error;
            }
            else
            {
                call.Push(error);
            }
        }
    }

    private static void ProtectedCallWithHandler(LuaCall call)
    {
        call.Any(2);
        var thread = call.Thread;
        call.Push(true);
        var function = thread.Top;
        call.Push(call[1]);
        if (!thread.TryCall(function))
        {
            thread[function - 1] = new LuaValue(false);
            var error = thread[function];
            thread[function] = call[2];
            thread.Push(error);
            if (!thread.TryCall(function, 1))
            {
                thread[function] = new LuaValue(LuaString.From("error in error handling"));
            }
        }
    }
}
