namespace Holdfast.Lua;

/// <summary>A local variable. Once a closure uses it, it lives in a box.</summary>
internal sealed class Variable(LuaString name)
{
    internal readonly LuaString Name = name;
    internal bool IsCaptured;
    internal bool IsUsed;
    internal int Register = -1;
}

/// <summary>Where a closure takes an upvalue from: a variable of the function around it, or one of that function's own upvalues.</summary>
internal readonly record struct UpvalueSource(LuaString Name, Variable? Local, int Outer);

internal sealed class FunctionBody
{
    internal readonly List<Variable> Parameters = [];
    internal readonly List<UpvalueSource> Upvalues = [];
    internal List<Statement> Statements = [];
    internal bool IsVararg;
    internal bool UsesVarargs;
    internal int Line;
    internal int LastLine;
}

internal abstract record Expression(int Line);

internal sealed record Constant(LuaValue Value, int Line) : Expression(Line);

internal sealed record Varargs(int Line) : Expression(Line);

internal sealed record FunctionExpression(FunctionBody Body, int Line) : Expression(Line);

internal sealed record LocalRead(Variable Variable, int Line) : Expression(Line);

internal sealed record UpvalueRead(int Index, LuaString Name, int Line) : Expression(Line);

internal sealed record GlobalRead(LuaString Name, int Line) : Expression(Line);

internal sealed record IndexExpression(Expression Table, Expression Key, int Line) : Expression(Line);

/// <summary>A call, or one of a method if it has a name.</summary>
internal sealed record CallExpression(Expression Function, LuaString? Method, List<Expression> Arguments, int Line) : Expression(Line);

internal sealed record Parenthesized(Expression Inner, int Line) : Expression(Line);

internal sealed record UnaryExpression(OpCode Operator, Expression Operand, int Line) : Expression(Line);

internal sealed record BinaryExpression(OpCode Operator, Expression Left, Expression Right, int Line) : Expression(Line);

internal enum Comparison
{
    Equal,
    NotEqual,
    Less,
    LessEqual,
    Greater,
    GreaterEqual,
}

internal sealed record CompareExpression(Comparison Operator, Expression Left, Expression Right, int Line) : Expression(Line);

internal sealed record AndExpression(Expression Left, Expression Right, int Line) : Expression(Line);

internal sealed record OrExpression(Expression Left, Expression Right, int Line) : Expression(Line);

/// <summary>A table with its elements and its fields in the order of the text. Elements have no key.</summary>
internal sealed record TableExpression(List<(Expression? Key, Expression Value)> Items, int Line) : Expression(Line);

internal abstract record Statement(int Line);

internal sealed record LocalStatement(List<Variable> Variables, List<Expression> Values, int Line) : Statement(Line);

internal sealed record LocalFunction(Variable Variable, FunctionExpression Function, int Line) : Statement(Line);

internal sealed record Assignment(List<Expression> Targets, List<Expression> Values, int Line) : Statement(Line);

internal sealed record CallStatement(CallExpression Call, int Line) : Statement(Line);

internal sealed record Block(List<Statement> Statements, int Line) : Statement(Line);

internal sealed record While(Expression Condition, List<Statement> Body, int Line) : Statement(Line);

internal sealed record Repeat(List<Statement> Body, Expression Condition, int Line) : Statement(Line);

internal sealed record If(List<(Expression Condition, List<Statement> Body)> Branches, List<Statement>? Else, int Line) : Statement(Line);

internal sealed record NumericFor(Variable Variable, Expression From, Expression To, Expression? Step, List<Statement> Body, int Line)
    : Statement(Line);

internal sealed record GenericFor(List<Variable> Variables, List<Expression> Values, List<Statement> Body, int Line) : Statement(Line);

internal sealed record Return(List<Expression> Values, int Line) : Statement(Line);

internal sealed record BreakStatement(int Line) : Statement(Line);
