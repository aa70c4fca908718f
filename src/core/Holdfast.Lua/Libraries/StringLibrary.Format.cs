namespace Holdfast.Lua;

internal static partial class StringLibrary
{
    /// <summary>One conversion of a format: its flags, width and precision.</summary>
    private struct Conversion
    {
        internal bool Left;
        internal bool Plus;
        internal bool Space;
        internal bool Alternative;
        internal bool Zero;
        internal int Width;
        internal int Precision;
    }

    private static void Format(LuaCall call)
    {
        var format = call.Text(1).Bytes;
        var buffer = call.State.Buffer.Start();
        var argument = 1;
        for (var i = 0; i < format.Length; i++)
        {
            if (format[i] != '%')
            {
                buffer.Add(format[i]);
                continue;
            }

            call.State.Work(1);
            if (++i < format.Length && format[i] == '%')
            {
                buffer.Add((byte)'%');
                continue;
            }

            if (++argument > call.Count)
            {
                throw call.ArgumentError(argument, "no value");
            }

            var conversion = ReadConversion(call, format, ref i);
            AddConversion(call, buffer, i < format.Length ? (char)format[i] : '\0', conversion, argument);
        }

        call.Push(buffer.ToValue());
    }

    private static Conversion ReadConversion(LuaCall call, byte[] format, ref int i)
    {
        var conversion = new Conversion { Precision = -1 };
        var start = i;
        while (i < format.Length && "-+ #0"u8.Contains(format[i]))
        {
            conversion.Left |= format[i] == '-';
            conversion.Plus |= format[i] == '+';
            conversion.Space |= format[i] == ' ';
            conversion.Alternative |= format[i] == '#';
            conversion.Zero |= format[i] == '0';
            i++;
        }

        if (i - start >= 6)
        {
            throw call.Error("invalid format (repeated flags)");
        }

        conversion.Width = TwoDigits(format, ref i);
        if (i < format.Length && format[i] == '.')
        {
            i++;
            conversion.Precision = TwoDigits(format, ref i);
        }

        return i < format.Length && char.IsAsciiDigit((char)format[i])
            ? throw call.Error("invalid format (width or precision too long)")
            : conversion;
    }

    private static int TwoDigits(byte[] format, ref int i)
    {
        var value = 0;
        for (var digits = 0; digits < 2 && i < format.Length && char.IsAsciiDigit((char)format[i]); digits++)
        {
            value = (value * 10) + format[i++] - '0';
        }

        return value;
    }

    private static void AddConversion(LuaCall call, ByteBuffer buffer, char kind, Conversion conversion, int argument)
    {
        Span<byte> text = stackalloc byte[CFormat.MaxLength];
        switch (kind)
        {
            case 'c':
                text[0] = call.CheckNumber(argument) is > int.MinValue and < int.MaxValue and var code ? (byte)(int)code : (byte)0;
                conversion.Zero = false;
                Pad(buffer, text[..(text[0] == 0 ? 0 : 1)], conversion);
                break;
            case 'd' or 'i':
                var number = LuaCall.ToLong(call.CheckNumber(argument));
                Pad(buffer, Signed(number, text, conversion), WithoutZeros(conversion));
                break;
            case 'u' or 'o' or 'x' or 'X':
                Pad(buffer, Unsigned(ToUnsigned(call.CheckNumber(argument)), kind, text, conversion), WithoutZeros(conversion));
                break;
            case 'e' or 'E' or 'f' or 'g' or 'G':
                var real = Real(call.CheckNumber(argument), kind, text, ref conversion);
                call.State.Work(8 * real.Length);
                Pad(buffer, real, conversion);
                break;
            case 'q':
                Quote(buffer, call.Text(argument).Bytes);
                break;
            case 's':
                ReadOnlySpan<byte> s = call.Text(argument).Bytes;
                if (conversion.Precision < 0 && s.Length >= 100)
                {
                    buffer.Add(s);
                    break;
                }

                // The rest goes through a string of C, which ends at a zero.
                var end = s.IndexOf((byte)0);
                s = end < 0 ? s : s[..end];
                conversion.Zero = false;
                Pad(buffer, conversion.Precision >= 0 ? s[..Math.Min(s.Length, conversion.Precision)] : s, conversion);
                break;
            default:
                throw call.Error($"invalid option '%{(kind == '\0' ? "" : kind)}' to 'format'");
        }
    }

    private static ulong ToUnsigned(double value) =>
        value >= 9223372036854775808.0 ? (value < 18446744073709551616.0 ? (ulong)value : 0) : (ulong)LuaCall.ToLong(value);

    private static Conversion WithoutZeros(Conversion conversion)
    {
        conversion.Zero &= conversion.Precision < 0;
        return conversion;
    }

    private static ReadOnlySpan<byte> Signed(long value, Span<byte> text, in Conversion conversion)
    {
        var at = 0;
        if (value < 0 || conversion.Plus || conversion.Space)
        {
            text[at++] = (byte)(value < 0 ? '-' : conversion.Plus ? '+' : ' ');
        }

        var magnitude = value < 0 ? 0 - (ulong)value : (ulong)value;
        return text[..(at + Digits(magnitude, 'u', text[at..], conversion.Precision))];
    }

    private static ReadOnlySpan<byte> Unsigned(ulong value, char kind, Span<byte> text, in Conversion conversion)
    {
        var at = 0;
        if (conversion.Alternative && kind is 'x' or 'X' && value != 0)
        {
            text[at++] = (byte)'0';
            text[at++] = (byte)kind;
        }

        var length = Digits(value, kind, text[at..], conversion.Precision);
        if (conversion.Alternative && kind == 'o' && (length == 0 || text[0] != '0'))
        {
            text[..length].CopyTo(text[1..]);
            text[0] = (byte)'0';
            length++;
        }

        return text[..(at + length)];
    }

    private static int Digits(ulong value, char kind, Span<byte> text, int precision)
    {
        Span<byte> digits = stackalloc byte[24];
        var count = 0;
        var radix = kind switch { 'o' => 8u, 'u' => 10u, _ => 16u };
        for (; value != 0; value /= radix)
        {
            digits[count++] = (kind == 'X' ? "0123456789ABCDEF"u8 : "0123456789abcdef"u8)[(int)(value % radix)];
        }

        var zeros = Math.Max((precision < 0 ? 1 : precision) - count, 0);
        text[..zeros].Fill((byte)'0');
        digits[..count].Reverse();
        digits[..count].CopyTo(text[zeros..]);
        return zeros + count;
    }

    private static ReadOnlySpan<byte> Real(double value, char kind, Span<byte> text, ref Conversion conversion)
    {
        var at = 0;
        if (!double.IsNegative(value) && (conversion.Plus || conversion.Space))
        {
            text[at++] = (byte)(conversion.Plus ? '+' : ' ');
        }

        var precision = conversion.Precision < 0 ? 6 : conversion.Precision;
        var length = at + (char.ToLowerInvariant(kind) switch
        {
            'e' => CFormat.Exponential(value, precision, conversion.Alternative, text[at..]),
            'f' => CFormat.Fixed(value, precision, conversion.Alternative, text[at..]),
            _ => CFormat.General(value, precision, conversion.Alternative, text[at..]),
        });
        conversion.Zero &= double.IsFinite(value);
        for (var i = 0; i < length && char.IsAsciiLetterUpper(kind); i++)
        {
            text[i] = (byte)char.ToUpperInvariant((char)text[i]);
        }

        return text[..length];
    }

    private static void Pad(ByteBuffer buffer, ReadOnlySpan<byte> text, in Conversion conversion)
    {
        var missing = Math.Max(conversion.Width - text.Length, 0);
        if (conversion.Left)
        {
            buffer.Add(text);
            Fill(buffer, (byte)' ', missing);
            return;
        }

        if (conversion.Zero)
        {
            // Zeros come after the sign and the prefix.
            var head = text.Length > 0 && text[0] is (byte)'-' or (byte)'+' or (byte)' ' ? 1 : 0;
            head += text.Length > head + 1 && text[head] == '0' && (text[head + 1] | 0x20) == 'x' ? 2 : 0;
            buffer.Add(text[..head]);
            Fill(buffer, (byte)'0', missing);
            buffer.Add(text[head..]);
            return;
        }

        Fill(buffer, (byte)' ', missing);
        buffer.Add(text);
    }

    private static void Fill(ByteBuffer buffer, byte value, int count)
    {
        buffer.Room(count)[..count].Fill(value);
        buffer.Advance(count);
    }

    private static void Quote(ByteBuffer buffer, byte[] text)
    {
        buffer.Add((byte)'"');
        foreach (var c in text)
        {
            switch (c)
            {
                case (byte)'"' or (byte)'\\' or (byte)'\n':
                    buffer.Add((byte)'\\');
                    buffer.Add(c);
                    break;
                case (byte)'\r':
                    buffer.Add("\\r"u8);
                    break;
                case 0:
                    buffer.Add("\\000"u8);
                    break;
                default:
                    buffer.Add(c);
                    break;
            }
        }

        buffer.Add((byte)'"');
    }
}
