using System.Buffers.Binary;
using System.Numerics;

namespace Holdfast.Lua;

/// <summary>Operations on 32 bits, as in Lua BitOp.</summary>
internal static class BitLibrary
{
    internal static void Fill(LuaTable library)
    {
        library.Set("tobit", call => Push(call, Bits(call, 1)));
        library.Set("bnot", call => Push(call, ~Bits(call, 1)));
        library.Set("band", call => Fold(call, (a, b) => a & b));
        library.Set("bor", call => Fold(call, (a, b) => a | b));
        library.Set("bxor", call => Fold(call, (a, b) => a ^ b));
        library.Set("lshift", call => Push(call, Bits(call, 1) << (int)Bits(call, 2)));
        library.Set("rshift", call => Push(call, Bits(call, 1) >> (int)Bits(call, 2)));
        library.Set("arshift", call => Push(call, (uint)((int)Bits(call, 1) >> (int)Bits(call, 2))));
        library.Set("rol", call => Push(call, BitOperations.RotateLeft(Bits(call, 1), (int)Bits(call, 2))));
        library.Set("ror", call => Push(call, BitOperations.RotateRight(Bits(call, 1), (int)Bits(call, 2))));
        library.Set("bswap", call => Push(call, BinaryPrimitives.ReverseEndianness(Bits(call, 1))));
        library.Set("tohex", ToHex);
    }

    private static void Push(LuaCall call, uint bits) => call.Push((double)(int)bits);

    /// <summary>The low 32 bits of a number that is rounded to the nearest integer.</summary>
    private static uint Bits(LuaCall call, int i)
    {
        // Adding 2^52 + 2^51 moves the integer to the low end of the double.
        const double Shift = 6755399441055744.0;
        return (uint)BitConverter.DoubleToUInt64Bits(call.CheckNumber(i) + Shift);
    }

    private static void Fold(LuaCall call, Func<uint, uint, uint> combine)
    {
        var bits = Bits(call, 1);
        for (var i = call.Count; i > 1; i--)
        {
            bits = combine(bits, Bits(call, i));
        }

        Push(call, bits);
    }

    private static void ToHex(LuaCall call)
    {
        var bits = Bits(call, 1);
        var digits = call.Count < 2 ? 8 : (int)Bits(call, 2);
        var alphabet = digits < 0 ? "0123456789ABCDEF"u8 : "0123456789abcdef"u8;
        digits = digits is < -8 or > 8 ? 8 : Math.Abs(digits);
        Span<byte> text = stackalloc byte[8];
        for (var i = digits - 1; i >= 0; i--)
        {
            text[i] = alphabet[(int)(bits & 15)];
            bits >>= 4;
        }

        call.Push(text[..digits]);
    }
}
