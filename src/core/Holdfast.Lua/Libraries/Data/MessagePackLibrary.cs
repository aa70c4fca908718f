namespace Holdfast.Lua;

internal static class MessagePackLibrary
{
    internal static void Fill(LuaTable library)
    {
        library.Set("pack", Pack);
        library.Set("unpack", call => Unpack(call, 0, 0));
        library.Set("unpack_one", call => Unpack(call, 1, call.IntegerOr(2, 0)));
        library.Set("unpack_limit", call => Unpack(call, call.Integer(2), call.IntegerOr(3, 0)));
        library.Set("_NAME", "cmsgpack"u8);
        library.Set("_VERSION", "lua-cmsgpack 0.4.0"u8);
        library.Set("_COPYRIGHT", "Copyright (C) 2012, Salvatore Sanfilippo"u8);
        library.Set("_DESCRIPTION", "MessagePack C implementation for Lua"u8);
    }

    private static void Pack(LuaCall call)
    {
        if (call.Count == 0)
        {
            throw call.ArgumentError(0, "MessagePack pack needs input.");
        }

        var writer = new MessagePackWriter(call.State);
        for (var i = 1; i <= call.Count; i++)
        {
            writer.Add(call[i], 0);
        }

        call.Push(writer.ToValue());
    }

    /// <summary>Without a limit and an offset this gives all values; else the place where the next one begins, and then the values.</summary>
    private static void Unpack(LuaCall call, int limit, int offset)
    {
        var text = call.Text(1).Bytes;
        if (offset < 0 || limit < 0)
        {
            throw call.Error($"Invalid request to unpack with offset of {offset} and limit of {text.Length}.");
        }

        if (offset > text.Length)
        {
            throw call.Error($"Start offset {offset} greater than input length {text.Length}.");
        }

        var isAll = limit == 0 && offset == 0;
        var place = call.Thread.Top;
        if (!isAll)
        {
            call.PushNil();
        }

        var reader = new MessagePackReader(call.Thread, text, offset);
        for (var count = 0; !reader.IsAtEnd && (isAll || count < limit); count++)
        {
            call.Push(count < 8000
                ? reader.Read(0)
                : throw call.Error("stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)"));
        }

        if (!isAll)
        {
            call.Thread[place] = new LuaValue(reader.IsAtEnd ? -1.0 : reader.At);
        }
    }
}
