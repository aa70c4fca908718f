using System.Runtime.InteropServices;

namespace Holdfast.Lua;

/// <summary>What an instruction does with its operands. R is a register, K a constant; RK is a register or, if negative, a constant.</summary>
internal enum OpCode : byte
{
    Move, // R[A] = R[B]
    LoadConstant, // R[A] = K[C]
    LoadNil, // R[A..A+B] = nil
    GetUpvalue, // R[A] = upvalue B
    SetUpvalue, // upvalue B = RK[C]
    NewBox, // R[A] = box of R[A]
    GetBox, // R[A] = what the box in R[B] holds
    SetBox, // the box in R[A] gets RK[C]
    GetGlobal, // R[A] = globals[K[C]]
    SetGlobal, // globals[K[C]] = RK[B]
    GetField, // R[A] = R[B][K[C]], a string
    GetIndex, // R[A] = R[B][RK[C]]
    SetField, // R[A][K[C]] = RK[B]
    SetIndex, // R[A][RK[C]] = RK[B]
    NewTable, // R[A] = {} for B elements and C fields
    SetList, // R[A][C+1..] = the B values after R[A], or all up to the top if B is -1
    Self, // R[A+1] = R[B]; R[A] = R[B][K[C]]
    Add, // R[A] = RK[B] + RK[C], and so on
    Subtract,
    Multiply,
    Divide,
    Modulo,
    Power,
    Concat, // R[A] = R[B] .. ... .. R[C]
    Negate, // R[A] = -R[B], and so on
    Not,
    Length,
    Jump, // by C
    Test, // if R[A] is as true as B: jump by C
    Equal, // if (RK[B] == RK[C]) is as true as A: go on with the next instruction, a jump; else skip it
    Less,
    LessEqual,
    Call, // R[A..] = R[A](R[A+1..]) with B arguments for C results; -1 means up to the top
    TailCall,
    Return, // R[A..] with B values
    ForPrepare, // checks R[A..A+2], goes to the loop's end
    ForLoop, // next number into R[A+3], jump by C, or go on
    ForEach, // R[A+3..] = R[A](R[A+1], R[A+2]) with B values; jump by C unless the first is nil
    Closure, // R[A] = function C
    Varargs, // R[A..] = B of the extra arguments
}

[StructLayout(LayoutKind.Sequential, Pack = 4)]
internal readonly struct Instruction(OpCode op, int a, int b, int c)
{
    internal readonly OpCode Op = op;
    internal readonly byte A = (byte)a;
    internal readonly short B = (short)b;
    internal readonly int C = c;
}
