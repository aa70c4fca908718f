namespace Holdfast.Lua;

internal static class JsonLibrary
{
    internal static void Fill(LuaTable library, JsonSettings settings)
    {
        library.Set("encode", call =>
        {
            var value = call.Count == 1 ? call[1] : throw call.ArgumentError(1, "expected 1 argument");
            call.Push(new JsonWriter(call.Thread, settings).Write(value));
        });
        library.Set("decode", call =>
        {
            var text = call.Count == 1 ? call.Text(1) : throw call.ArgumentError(1, "expected 1 argument");
            call.State.Charge(text.Length);
            call.Push(new JsonReader(call.Thread, settings, text.Bytes).Read());
        });
        library.Set("encode_sparse_array", call =>
        {
            CheckCount(call, 3);
            Switch(call, ref settings.ConvertSparse);
            Integer(call, 2, ref settings.SparseRatio, 0, int.MaxValue);
            Integer(call, 3, ref settings.SparseSafe, 0, int.MaxValue);
        });
        library.Set("encode_max_depth", call => SetInteger(call, ref settings.EncodeDepth, int.MaxValue));
        library.Set("decode_max_depth", call => SetInteger(call, ref settings.DecodeDepth, int.MaxValue));
        library.Set("encode_number_precision", call => SetInteger(call, ref settings.Precision, 14));
        library.Set("encode_keep_buffer", call => SetSwitch(call, ref settings.KeepBuffer));
        library.Set("decode_invalid_numbers", call => SetSwitch(call, ref settings.DecodeInvalid));
        library.Set("encode_invalid_numbers", call =>
        {
            CheckCount(call, 1);
            if (!call[1].IsNil)
            {
                settings.EncodeInvalid = call.Type(1) == LuaType.Boolean ? (call[1].IsTrue ? 1 : 0) : Option(call, "off", "on", "null");
            }

            call.Push(settings.EncodeInvalid == 2 ? new LuaValue("null"u8) : new LuaValue(settings.EncodeInvalid == 1));
        });
        library.Set("new", call =>
        {
            CheckCount(call, int.MaxValue - 1);
            var own = call.NewTable();
            Fill(own, new JsonSettings());
            call.Push(own);
        });
        library.Set("null", LuaValue.Null);
        library.Set("_NAME", "cjson"u8);
        library.Set("_VERSION", "2.1.0"u8);
    }

    private static void CheckCount(LuaCall call, int most)
    {
        if (call.Count > most)
        {
            throw call.ArgumentError(most + 1, "found too many arguments");
        }
    }

    private static void SetInteger(LuaCall call, ref int setting, int most)
    {
        CheckCount(call, 1);
        Integer(call, 1, ref setting, 1, most);
    }

    private static void Integer(LuaCall call, int i, ref int setting, int least, int most)
    {
        if (!call[i].IsNil)
        {
            var value = call.Integer(i);
            setting = value >= least && value <= most
                ? value
                : throw call.ArgumentError(1, $"expected integer between {least} and {most}");
        }

        call.Push((double)setting);
    }

    private static void SetSwitch(LuaCall call, ref bool setting)
    {
        CheckCount(call, 1);
        Switch(call, ref setting);
    }

    private static void Switch(LuaCall call, ref bool setting)
    {
        if (!call[1].IsNil)
        {
            setting = call.Type(1) == LuaType.Boolean ? call[1].IsTrue : Option(call, "off", "on") == 1;
        }

        call.Push(setting);
    }

    private static int Option(LuaCall call, params string[] options)
    {
        var name = call.Text(1).ToString();
        var i = Array.IndexOf(options, name);
        return i >= 0 ? i : throw call.ArgumentError(1, $"invalid option '{name}'");
    }
}
