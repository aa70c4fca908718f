namespace Holdfast.Lua;

/// <summary>Reads statements. Expressions are in the other half.</summary>
internal sealed partial class Parser
{
    private const int MaxLevels = 200;

    private readonly Lexer _lexer;
    private Scope _scope;
    private int _levels;
    private Expression? _parenthesized;

    private Parser(Lexer lexer, FunctionBody main)
    {
        _lexer = lexer;
        _scope = new Scope(null, main);
    }

    internal static FunctionBody Parse(ReadOnlyMemory<byte> source, string chunk, long maxTokens)
    {
        var lexer = new Lexer(source, chunk, maxTokens);
        var main = new FunctionBody { IsVararg = true };
        var parser = new Parser(lexer, main);
        try
        {
            main.Statements = parser.Statements();
        }
        catch (TooManyException e)
        {
            throw lexer.Error(e.Message);
        }

        main.LastLine = lexer.Line;
        return lexer.Current.Kind == TokenKind.EndOfText ? main : throw lexer.ErrorNear("'<eof>' expected");
    }

    private TokenKind Kind => _lexer.Current.Kind;

    private bool Is(char c) => Kind == (TokenKind)c;

    private bool Accept(TokenKind kind)
    {
        if (Kind != kind)
        {
            return false;
        }

        _lexer.Next();
        return true;
    }

    private void Expect(TokenKind kind)
    {
        if (!Accept(kind))
        {
            throw _lexer.ErrorNear($"'{Tokens.NameOf(kind)}' expected");
        }
    }

    private void Expect(char c) => Expect((TokenKind)c);

    private void ExpectClosing(TokenKind what, TokenKind opener, int line)
    {
        if (!Accept(what))
        {
            throw _lexer.ErrorNear(line == _lexer.Line
                ? $"'{Tokens.NameOf(what)}' expected"
                : $"'{Tokens.NameOf(what)}' expected (to close '{Tokens.NameOf(opener)}' at line {line})");
        }
    }

    private LuaString Name()
    {
        if (Kind != TokenKind.Name)
        {
            throw _lexer.ErrorNear("'<name>' expected");
        }

        var name = _lexer.Current.Text;
        _lexer.Next();
        return name;
    }

    private void Enter()
    {
        if (++_levels > MaxLevels)
        {
            throw _lexer.ErrorNear("chunk has too many syntax levels");
        }
    }

    private void Declare(Variable variable)
    {
        if (_scope.Active.Count == Scope.MaxVariables)
        {
            throw new TooManyException(_scope.Body.Line, "local variables", Scope.MaxVariables);
        }

        _scope.Active.Add(variable);
    }

    private bool AtBlockEnd => Kind is TokenKind.Else or TokenKind.ElseIf or TokenKind.End or TokenKind.EndOfText or TokenKind.Until;

    /// <summary>A block with a scope of its own.</summary>
    private List<Statement> Body()
    {
        var active = _scope.Active.Count;
        var statements = Statements();
        _scope.Active.RemoveRange(active, _scope.Active.Count - active);
        return statements;
    }

    private List<Statement> LoopBody()
    {
        _scope.Loops++;
        var body = Body();
        _scope.Loops--;
        return body;
    }

    private List<Statement> Statements()
    {
        Enter();
        var statements = new List<Statement>();
        var isLast = false;
        while (!isLast && !AtBlockEnd)
        {
            var statement = Statement();
            statements.Add(statement);
            isLast = statement is Return or BreakStatement;
            Accept((TokenKind)';');
        }

        _levels--;
        return statements;
    }

    private Statement Statement()
    {
        var line = _lexer.Line;
        switch (Kind)
        {
            case TokenKind.If:
                return IfStatement(line);
            case TokenKind.While:
                _lexer.Next();
                var condition = Expression();
                Expect(TokenKind.Do);
                var body = LoopBody();
                ExpectClosing(TokenKind.End, TokenKind.While, line);
                return new While(condition, body, line);
            case TokenKind.Do:
                _lexer.Next();
                body = Body();
                ExpectClosing(TokenKind.End, TokenKind.Do, line);
                return new Block(body, line);
            case TokenKind.For:
                return ForStatement(line);
            case TokenKind.Repeat:
                return RepeatStatement(line);
            case TokenKind.Function:
                return FunctionStatement(line);
            case TokenKind.Local:
                _lexer.Next();
                return Accept(TokenKind.Function) ? LocalFunctionStatement(line) : LocalVariables(line);
            case TokenKind.Return:
                _lexer.Next();
                return new Return(AtBlockEnd || Is(';') ? [] : Expressions(), line);
            case TokenKind.Break:
                _lexer.Next();
                return _scope.Loops > 0 ? new BreakStatement(line) : throw _lexer.ErrorNear("no loop to break");
            default:
                return ExpressionStatement(line);
        }
    }

    private If IfStatement(int line)
    {
        var branches = new List<(Expression, List<Statement>)>();
        List<Statement>? otherwise = null;
        do
        {
            _lexer.Next();
            var condition = Expression();
            Expect(TokenKind.Then);
            branches.Add((condition, Body()));
        }
        while (Kind == TokenKind.ElseIf);
        if (Accept(TokenKind.Else))
        {
            otherwise = Body();
        }

        ExpectClosing(TokenKind.End, TokenKind.If, line);
        return new If(branches, otherwise, line);
    }

    private Repeat RepeatStatement(int line)
    {
        _lexer.Next();
        var active = _scope.Active.Count;
        _scope.Loops++;
        var body = Statements();
        _scope.Loops--;
        ExpectClosing(TokenKind.Until, TokenKind.Repeat, line);

        // The condition sees the variables of the body.
        var condition = Expression();
        _scope.Active.RemoveRange(active, _scope.Active.Count - active);
        return new Repeat(body, condition, line);
    }

    private Statement ForStatement(int line)
    {
        _lexer.Next();
        var variables = new List<Variable> { new(Name()) };
        if (Accept((TokenKind)'='))
        {
            var from = Expression();
            Expect(',');
            var to = Expression();
            var step = Accept((TokenKind)',') ? Expression() : null;
            return new NumericFor(variables[0], from, to, step, ForBody(variables, 3, line), line);
        }

        if (!Is(',') && Kind != TokenKind.In)
        {
            throw _lexer.ErrorNear("'=' or 'in' expected");
        }

        while (Accept((TokenKind)','))
        {
            variables.Add(new Variable(Name()));
        }

        Expect(TokenKind.In);
        var values = Expressions();
        return new GenericFor(variables, values, ForBody(variables, 3, line), line);
    }

    private List<Statement> ForBody(List<Variable> variables, int hidden, int line)
    {
        Expect(TokenKind.Do);
        var active = _scope.Active.Count;
        for (var i = 0; i < hidden; i++)
        {
            Declare(new Variable(LuaString.Empty));
        }

        variables.ForEach(Declare);
        var body = LoopBody();
        _scope.Active.RemoveRange(active, _scope.Active.Count - active);
        ExpectClosing(TokenKind.End, TokenKind.For, line);
        return body;
    }

    private Assignment FunctionStatement(int line)
    {
        _lexer.Next();
        var target = _scope.Resolve(Name(), line);
        var isMethod = false;
        while (!isMethod && (Is('.') || Is(':')))
        {
            isMethod = Is(':');
            _lexer.Next();
            target = new IndexExpression(target, new Constant(new LuaValue(Name()), line), line);
        }

        return new Assignment([target], [Function(isMethod, line)], line);
    }

    private LocalFunction LocalFunctionStatement(int line)
    {
        var variable = new Variable(Name());
        Declare(variable);
        return new LocalFunction(variable, Function(isMethod: false, line), line);
    }

    private LocalStatement LocalVariables(int line)
    {
        var variables = new List<Variable>();
        do
        {
            variables.Add(new Variable(Name()));
        }
        while (Accept((TokenKind)','));
        var values = Accept((TokenKind)'=') ? Expressions() : [];
        variables.ForEach(Declare);
        return new LocalStatement(variables, values, line);
    }

    private Statement ExpressionStatement(int line)
    {
        var first = Suffixed();
        if (first is CallExpression call)
        {
            return new CallStatement(call, line);
        }

        var targets = new List<Expression> { Target(first) };
        while (Accept((TokenKind)','))
        {
            targets.Add(Target(Suffixed()));
        }

        Expect('=');
        var values = Expressions();
        return new Assignment(targets, values, _lexer.LastLine);
    }

    private Expression Target(Expression e) =>
        e is LocalRead or UpvalueRead or GlobalRead or IndexExpression && !ReferenceEquals(e, _parenthesized)
            ? e
            : throw _lexer.ErrorNear("syntax error");
}
