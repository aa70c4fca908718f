namespace Holdfast.Lua;

/// <summary>The variables that a function sees while it is parsed.</summary>
internal sealed class Scope(Scope? outer, FunctionBody body)
{
    private const int MaxUpvalues = 60;
    internal const int MaxVariables = 200;

    internal readonly List<Variable> Active = [];
    internal int Loops;

    internal FunctionBody Body => body;

    internal Scope? Outer => outer;

    /// <summary>What a name stands for here: a local variable, an upvalue, or else a global.</summary>
    internal Expression Resolve(LuaString name, int line)
    {
        if (Find(name) is { } local)
        {
            return new LocalRead(local, line);
        }

        var upvalue = Upvalue(name);
        return upvalue >= 0 ? new UpvalueRead(upvalue, name, line) : new GlobalRead(name, line);
    }

    private Variable? Find(LuaString name)
    {
        for (var i = Active.Count - 1; i >= 0; i--)
        {
            if (Active[i].Name.Equals(name))
            {
                Active[i].IsUsed = true;
                return Active[i];
            }
        }

        return null;
    }

    private int Upvalue(LuaString name)
    {
        if (outer is null)
        {
            return -1;
        }

        UpvalueSource source;
        if (outer.Find(name) is { } local)
        {
            local.IsCaptured = true;
            source = new UpvalueSource(name, local, 0);
        }
        else if (outer.Upvalue(name) is >= 0 and var index)
        {
            source = new UpvalueSource(name, null, index);
        }
        else
        {
            return -1;
        }

        var known = body.Upvalues.IndexOf(source);
        if (known >= 0)
        {
            return known;
        }

        if (body.Upvalues.Count == MaxUpvalues)
        {
            throw new TooManyException(body.Line, "upvalues", MaxUpvalues);
        }

        body.Upvalues.Add(source);
        return body.Upvalues.Count - 1;
    }
}

/// <summary>A function that has more of something than it may. The parser says so in Lua's words.</summary>
internal sealed class TooManyException(int line, string what, int limit)
    : Exception(line == 0 ? $"main function has more than {limit} {what}" : $"function at line {line} has more than {limit} {what}");
