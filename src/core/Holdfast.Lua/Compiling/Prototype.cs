namespace Holdfast.Lua;

/// <summary>What an operand is called in the source, for messages such as "attempt to index local 'x'".</summary>
internal readonly record struct OperandName(int Instruction, int Operand, string Kind, LuaString Name);

/// <summary>A compiled function. It never changes, so any number of states run it at once.</summary>
internal sealed class Prototype
{
    internal required Instruction[] Code { get; init; }

    internal required LuaValue[] Constants { get; init; }

    internal required Prototype[] Functions { get; init; }

    /// <summary>Where a closure finds the boxes of its upvalues: a register of the function around it or, if negative, its upvalue.</summary>
    internal required int[] Upvalues { get; init; }

    internal required int[] Lines { get; init; }

    internal required OperandName[] Names { get; init; }

    internal required string Chunk { get; init; }

    internal required int Parameters { get; init; }

    internal required bool IsVararg { get; init; }

    internal required int StackSize { get; init; }

    internal int Seen;

    /// <summary>What it holds, without its constants and the functions within it.</summary>
    internal int Size => 1000 + (Code.Length * 12) + (Constants.Length * 16) + (Names.Length * 24) + ((Functions.Length + Upvalues.Length) * 8);

    internal OperandName? NameOf(int instruction, int operand)
    {
        foreach (var name in Names)
        {
            if (name.Instruction == instruction && name.Operand == operand)
            {
                return name;
            }
        }

        return null;
    }
}
