namespace Holdfast.Lua;

internal static class MathLibrary
{
    internal static void Fill(LuaTable library)
    {
        library.Set("pi", new LuaValue(Math.PI));
        library.Set("huge", new LuaValue(double.PositiveInfinity));
        Set("abs", Math.Abs);
        Set("acos", Math.Acos);
        Set("asin", Math.Asin);
        Set("atan", Math.Atan);
        Set("ceil", Math.Ceiling);
        Set("cos", Math.Cos);
        Set("cosh", Math.Cosh);
        Set("deg", x => x / (Math.PI / 180.0));
        Set("exp", Math.Exp);
        Set("floor", Math.Floor);
        Set("log", Math.Log);
        Set("log10", Math.Log10);
        Set("rad", x => x * (Math.PI / 180.0));
        Set("sin", Math.Sin);
        Set("sinh", Math.Sinh);
        Set("sqrt", Math.Sqrt);
        Set("tan", Math.Tan);
        Set("tanh", Math.Tanh);
        library.Set("atan2", call => call.Push(Math.Atan2(call.CheckNumber(1), call.CheckNumber(2))));
        library.Set("fmod", call => call.Push(call.CheckNumber(1) % call.CheckNumber(2)));
        library.Set("mod", library["fmod"u8]);
        library.Set("frexp", Frexp);
        library.Set("ldexp", call => call.Push(Math.ScaleB(call.CheckNumber(1), call.Integer(2))));
        library.Set("max", call => call.Push(Pick(call, (a, b) => b > a)));
        library.Set("min", call => call.Push(Pick(call, (a, b) => b < a)));
        library.Set("modf", Modf);
        library.Set("pow", call => call.Push(Math.Pow(call.CheckNumber(1), call.CheckNumber(2))));
        library.Set("random", Random);
        library.Set("randomseed", call => call.State.Random.Seed(call.Integer(1)));

        void Set(string name, Func<double, double> function) =>
            library.Set(name, call => call.Push(function(call.CheckNumber(1))));
    }

    private static double Pick(LuaCall call, Func<double, double, bool> isBetter)
    {
        var best = call.CheckNumber(1);
        for (var i = 2; i <= call.Count; i++)
        {
            var next = call.CheckNumber(i);
            best = isBetter(best, next) ? next : best;
        }

        return best;
    }

    private static void Frexp(LuaCall call)
    {
        var x = call.CheckNumber(1);
        var exponent = x == 0 || !double.IsFinite(x) ? 0 : Math.ILogB(x) + 1;
        call.Push(Math.ScaleB(x, -exponent));
        call.Push((double)exponent);
    }

    private static void Modf(LuaCall call)
    {
        var x = call.CheckNumber(1);
        var whole = Math.Truncate(x);
        call.Push(whole);
        call.Push(double.IsInfinity(x) ? Math.CopySign(0, x) : Math.CopySign(x - whole, x));
    }

    private static void Random(LuaCall call)
    {
        var r = call.State.Random.Next();
        switch (call.Count)
        {
            case 0:
                call.Push(r);
                break;
            case 1:
                var most = call.Integer(1);
                call.Push(most >= 1 ? Math.Floor(r * most) + 1 : throw call.ArgumentError(1, "interval is empty"));
                break;
            case 2:
                var low = call.Integer(1);
                var high = call.Integer(2);
                call.Push(low <= high ? Math.Floor(r * ((double)high - low + 1)) + low : throw call.ArgumentError(2, "interval is empty"));
                break;
            default:
                throw call.Error("wrong number of arguments");
        }
    }
}

/// <summary>The generator that Redis has for scripts: drand48, which begins anew with each run.</summary>
internal struct ScriptRandom
{
    private const ulong Mask = (1UL << 48) - 1;

    private ulong _state;

    internal void Seed(int seed) => _state = (((ulong)(uint)seed << 16) + 0x330E) & Mask;

    internal double Next()
    {
        _state = ((_state * 0x5DEECE66D) + 0xB) & Mask;
        return (int)(_state >> 17) % int.MaxValue / (double)int.MaxValue;
    }
}
