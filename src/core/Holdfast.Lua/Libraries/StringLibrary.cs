using System.Buffers;

namespace Holdfast.Lua;

internal static partial class StringLibrary
{
    private static readonly SearchValues<byte> Magic = SearchValues.Create("^$*+?.([%-"u8);

    internal static void Fill(LuaTable library)
    {
        library.Set("byte", Byte);
        library.Set("char", Char);
        // Redis loads no compiled code, either: what this gives is good for nothing but to be refused.
        library.Set("dump", call => call.Push(call[1].Ref is LuaClosure ? "\eLuaQ"u8 : throw call.Error("unable to dump given function")));
        library.Set("find", call => Find(call, find: true));
        library.Set("format", Format);
        library.Set("gmatch", MatchAll);
        library.Set("gfind", library["gmatch"u8]);
        library.Set("gsub", Replace);
        library.Set("len", call => call.Push((double)call.Text(1).Length));
        library.Set("lower", call => Map(call, c => c is >= (byte)'A' and <= (byte)'Z' ? (byte)(c | 0x20) : c));
        library.Set("match", call => Find(call, find: false));
        library.Set("rep", Repeat);
        library.Set("reverse", Reverse);
        library.Set("sub", Sub);
        library.Set("upper", call => Map(call, c => c is >= (byte)'a' and <= (byte)'z' ? (byte)(c & ~0x20) : c));
    }

    /// <summary>A place from the front, given one that may count from the end.</summary>
    private static long Place(long i, int length) => i >= 0 ? i : Math.Max(i + length + 1, 0);

    private static void Byte(LuaCall call)
    {
        var text = call.Text(1);
        var first = Place(call.IntegerOr(2, 1), text.Length);
        var last = Math.Min(Place(call.IntegerOr(3, (int)first), text.Length), text.Length);
        if (last - first >= 8000)
        {
            throw call.Error("stack overflow (string slice too long)");
        }

        call.State.Work((int)Math.Max(last - first, 0) / 4);
        for (var i = Math.Max(first, 1); i <= last; i++)
        {
            call.Push((double)text.Bytes[i - 1]);
        }
    }

    private static void Char(LuaCall call)
    {
        var buffer = call.State.Buffer.Start();
        for (var i = 1; i <= call.Count; i++)
        {
            var code = call.Integer(i);
            buffer.Add(code is >= 0 and <= 255 ? (byte)code : throw call.ArgumentError(i, "invalid value"));
        }

        call.Push(buffer.ToValue());
    }

    private static void Map(LuaCall call, Func<byte, byte> map)
    {
        var text = call.Text(1).Bytes;
        var buffer = call.State.Buffer.Start();
        var room = buffer.Room(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            room[i] = map(text[i]);
        }

        buffer.Advance(text.Length);
        call.Push(buffer.ToValue());
    }

    private static void Reverse(LuaCall call)
    {
        var text = call.Text(1).Bytes;
        var buffer = call.State.Buffer.Start();
        buffer.Add(text);
        buffer.Start().Room(text.Length)[..text.Length].Reverse();
        buffer.Advance(text.Length);
        call.Push(buffer.ToValue());
    }

    private static void Repeat(LuaCall call)
    {
        var text = call.Text(1).Bytes;
        var length = text.Length * (long)Math.Max(call.Integer(2), 0);
        call.State.Allocate(length);
        if (length > Array.MaxLength)
        {
            throw new LuaLimitException(LuaLimit.Memory);
        }

        var result = new byte[length];
        for (var filled = 0; filled < result.Length;)
        {
            // Pieces double up to a size at which the script can still pause often.
            const int MaxPiece = 1 << 20;
            var source = filled < text.Length ? text.AsSpan(filled) : result.AsSpan(filled % text.Length, filled - (filled % text.Length));
            var piece = source[..Math.Min(Math.Min(source.Length, MaxPiece), result.Length - filled)];
            piece.CopyTo(result.AsSpan(filled));
            filled += piece.Length;
            call.State.Charge(piece.Length / 32);
        }

        call.Push(new LuaValue(new LuaString(result)));
    }

    private static void Sub(LuaCall call)
    {
        var text = call.Text(1);
        var first = Math.Max(Place(call.Integer(2), text.Length), 1);
        var last = Math.Min(Place(call.IntegerOr(3, -1), text.Length), text.Length);
        call.Push(first == 1 && last == text.Length
            ? new LuaValue(text)
            : call.State.NewString(first <= last ? text.Bytes.AsSpan((int)first - 1, (int)(last - first + 1)) : default));
    }

    private static void Find(LuaCall call, bool find)
    {
        var text = call.Text(1).Bytes;
        var sought = call.Text(2).Bytes;
        var start = (int)Math.Clamp(Place(call.IntegerOr(3, 1), text.Length) - 1, 0, text.Length);
        call.State.Charge(sought.Length / 16);
        if (find && (call[4].IsTrue || !sought.AsSpan().ContainsAny(Magic)))
        {
            var at = PlainFind(call, text, sought, start);
            if (at < 0)
            {
                call.PushNil();
                return;
            }

            call.Push(at + 1.0);
            call.Push((double)(at + sought.Length));
            return;
        }

        var isAnchored = sought.Length > 0 && sought[0] == '^';
        var pattern = new Pattern(call, text, sought, stackalloc (int, int)[Pattern.MaxCaptures]);
        do
        {
            var end = pattern.MatchAt(start, isAnchored ? 1 : 0);
            if (end >= 0)
            {
                if (find)
                {
                    call.Push(start + 1.0);
                    call.Push((double)end);
                }

                PushCaptures(call, pattern, start, end, wholeMatch: !find);
                return;
            }
        }
        while (start++ < text.Length && !isAnchored);
        call.PushNil();
    }

    /// <summary>Searches piece by piece, since texts can be made that take long, and the script may be told to stop.</summary>
    private static int PlainFind(LuaCall call, byte[] text, byte[] sought, int start)
    {
        const int Piece = 16 * 1024;
        const int MaxComparedBytes = 1 << 28;

        // Each start in a piece may be compared with all that is sought.
        var starts = Math.Clamp(MaxComparedBytes / Math.Max(sought.Length, 1), 1, Piece);
        for (; ; start += starts)
        {
            var piece = text.AsSpan(start, Math.Min(text.Length - start, starts + sought.Length));
            call.State.Work((int)((long)piece.Length * starts / Piece / 64));
            call.State.CountHostCall();
            var at = piece.IndexOf(sought);
            if (at >= 0 || start + piece.Length == text.Length)
            {
                return at < 0 ? -1 : start + at;
            }
        }
    }

    private static void PushCaptures(LuaCall call, in Pattern pattern, int start, int end, bool wholeMatch)
    {
        var count = pattern.Captures == 0 && wholeMatch ? 1 : pattern.Captures;
        call.Thread.Reserve(count);
        for (var i = 0; i < count; i++)
        {
            call.Push(pattern.Capture(i, start, end));
        }
    }

    private static void MatchAll(LuaCall call)
    {
        var text = call.Text(1).Bytes;
        var sought = call.Text(2).Bytes;
        var start = 0;
        call.Push(call.State.NewFunction(
            inner =>
            {
                var pattern = new Pattern(inner, text, sought, stackalloc (int, int)[Pattern.MaxCaptures]);
                for (; start <= text.Length; start++)
                {
                    var end = pattern.MatchAt(start);
                    if (end >= 0)
                    {
                        var from = start;
                        start = end == from ? end + 1 : end;
                        PushCaptures(inner, pattern, from, end, wholeMatch: true);
                        return;
                    }
                }

                inner.PushNil();
            },
            call[1],
            call[2]));
    }

    private static void Replace(LuaCall call)
    {
        var text = call.Text(1).Bytes;
        var sought = call.Text(2).Bytes;
        var replacement = call[3];
        if (replacement.Type is not (LuaType.Number or LuaType.String or LuaType.Table or LuaType.Function))
        {
            throw call.ArgumentError(3, "string/function/table expected");
        }

        var template = replacement.Type is LuaType.Number or LuaType.String ? call.Text(3).Bytes : null;
        var most = call.IntegerOr(4, int.MaxValue);
        var isAnchored = sought.Length > 0 && sought[0] == '^';
        var pattern = new Pattern(call, text, sought, stackalloc (int, int)[Pattern.MaxCaptures]);

        // A function may call back into this library, so the common buffer can't be used for it.
        var buffer = template is null ? new ByteBuffer(call.State) : call.State.Buffer.Start();
        var at = 0;
        var count = 0;
        while (count < most)
        {
            var end = pattern.MatchAt(at, isAnchored ? 1 : 0);
            if (end >= 0)
            {
                count++;
                if (template is not null)
                {
                    AddTemplate(call, buffer, template, pattern, at, end);
                }
                else
                {
                    AddResult(call, buffer, replacement, pattern, at, end);
                }
            }

            if (end > at)
            {
                at = end;
            }
            else if (at < text.Length)
            {
                buffer.Add(text[at++]);
            }
            else
            {
                break;
            }

            if (isAnchored)
            {
                break;
            }
        }

        buffer.Add(text.AsSpan(at));
        call.Push(buffer.ToValue());
        call.Push((double)count);
    }

    private static void AddTemplate(LuaCall call, ByteBuffer buffer, byte[] template, in Pattern pattern, int start, int end)
    {
        call.State.Charge(template.Length);
        for (var i = 0; i < template.Length; i++)
        {
            if (template[i] != '%')
            {
                buffer.Add(template[i]);
                continue;
            }

            var c = ++i < template.Length ? template[i] : (byte)0;
            if (!char.IsAsciiDigit((char)c))
            {
                buffer.Add(c);
                continue;
            }

            var value = c == '0' ? call.State.NewString(call.Text(1).Bytes.AsSpan(start, end - start)) : pattern.Capture(c - '1', start, end);
            if (value.Ref is LuaString s)
            {
                buffer.Add(s.Bytes);
            }
            else
            {
                buffer.Add(value.Num);
            }
        }
    }

    private static void AddResult(LuaCall call, ByteBuffer buffer, in LuaValue replacement, in Pattern pattern, int start, int end)
    {
        LuaValue value;
        if (replacement.Ref is LuaTable)
        {
            value = call.Thread.Index(replacement, pattern.Capture(0, start, end));
        }
        else
        {
            var thread = call.Thread;
            var function = thread.Top;
            call.Push(replacement);
            PushCaptures(call, pattern, start, end, wholeMatch: true);
            thread.Call(function, 1);
            value = thread[function];
            thread.Top = function;
        }

        if (!value.IsTrue)
        {
            buffer.Add(call.Text(1).Bytes.AsSpan(start, end - start));
        }
        else if (value.Ref is LuaString s)
        {
            buffer.Add(s.Bytes);
        }
        else if (value.IsNumber)
        {
            buffer.Add(value.Num);
        }
        else
        {
            throw call.Error($"invalid replacement value (a {value.TypeName})");
        }
    }
}
