namespace Holdfast.Lua;

internal sealed partial class Parser
{
    private const int UnaryPriority = 8;

    private List<Expression> Expressions()
    {
        var list = new List<Expression> { Expression() };
        while (Accept((TokenKind)','))
        {
            list.Add(Expression());
        }

        return list;
    }

    private Expression Expression() => Operation(0);

    private static (int Left, int Right) Priority(TokenKind kind) => kind switch
    {
        TokenKind.Or => (1, 1),
        TokenKind.And => (2, 2),
        TokenKind.Equal or TokenKind.NotEqual or TokenKind.LessEqual or TokenKind.GreaterEqual or (TokenKind)'<' or (TokenKind)'>' => (3, 3),
        TokenKind.Concat => (5, 4),
        (TokenKind)'+' or (TokenKind)'-' => (6, 6),
        (TokenKind)'*' or (TokenKind)'/' or (TokenKind)'%' => (7, 7),
        (TokenKind)'^' => (10, 9),
        _ => (0, 0),
    };

    /// <summary>An expression of operators that bind more tightly than the limit.</summary>
    private Expression Operation(int limit)
    {
        Enter();
        Expression left;
        if (Kind is TokenKind.Not or (TokenKind)'-' or (TokenKind)'#')
        {
            var code = Kind == TokenKind.Not ? OpCode.Not : Is('-') ? OpCode.Negate : OpCode.Length;
            _lexer.Next();
            var operand = Operation(UnaryPriority);
            left = code == OpCode.Negate && operand is Constant { Value.IsNumber: true } number
                ? new Constant(new LuaValue(-number.Value.Num), _lexer.LastLine)
                : new UnaryExpression(code, operand, _lexer.LastLine);
        }
        else
        {
            left = Simple();
        }

        while (Priority(Kind) is { Left: > 0 } priority && priority.Left > limit)
        {
            var kind = Kind;
            _lexer.Next();
            left = Combine(kind, left, Operation(priority.Right));
        }

        _levels--;
        return left;
    }

    private Expression Combine(TokenKind kind, Expression left, Expression right)
    {
        var line = _lexer.LastLine;
        return kind switch
        {
            TokenKind.Or => left is Constant { Value.IsTrue: false } ? Single(right) : new OrExpression(left, right, line),
            TokenKind.And => left is Constant { Value.IsTrue: true } ? Single(right) : new AndExpression(left, right, line),
            TokenKind.Equal => Compare(Comparison.Equal),
            TokenKind.NotEqual => Compare(Comparison.NotEqual),
            TokenKind.LessEqual => Compare(Comparison.LessEqual),
            TokenKind.GreaterEqual => Compare(Comparison.GreaterEqual),
            (TokenKind)'<' => Compare(Comparison.Less),
            (TokenKind)'>' => Compare(Comparison.Greater),
            TokenKind.Concat => Binary(OpCode.Concat),
            (TokenKind)'+' => Binary(OpCode.Add),
            (TokenKind)'-' => Binary(OpCode.Subtract),
            (TokenKind)'*' => Binary(OpCode.Multiply),
            (TokenKind)'/' => Binary(OpCode.Divide),
            (TokenKind)'%' => Binary(OpCode.Modulo),
            _ => Binary(OpCode.Power),
        };

        Expression Compare(Comparison code) => new CompareExpression(code, left, right, line);

        Expression Binary(OpCode code) => new BinaryExpression(code, left, right, line);
    }

    private static Expression Single(Expression e) => e is CallExpression or Varargs ? new Parenthesized(e, e.Line) : e;

    private Expression Simple()
    {
        var line = _lexer.Line;
        switch (Kind)
        {
            case TokenKind.Number:
                return Literal(new LuaValue(_lexer.Current.Number));
            case TokenKind.String:
                return Literal(new LuaValue(_lexer.Current.Text));
            case TokenKind.Nil:
                return Literal(default);
            case TokenKind.True:
                return Literal(new LuaValue(true));
            case TokenKind.False:
                return Literal(new LuaValue(false));
            case TokenKind.Dots:
                if (!_scope.Body.IsVararg)
                {
                    throw _lexer.ErrorNear("cannot use '...' outside a vararg function");
                }

                _scope.Body.UsesVarargs = true;
                _lexer.Next();
                return new Varargs(line);
            case (TokenKind)'{':
                return TableConstructor();
            case TokenKind.Function:
                _lexer.Next();
                return Function(isMethod: false, line);
            default:
                return Suffixed();
        }

        Constant Literal(LuaValue value)
        {
            _lexer.Next();
            return new Constant(value, line);
        }
    }

    private Expression Primary()
    {
        var line = _lexer.Line;
        if (Kind == TokenKind.Name)
        {
            return _scope.Resolve(Name(), line);
        }

        if (!Is('('))
        {
            throw _lexer.ErrorNear("unexpected symbol");
        }

        _lexer.Next();
        var inner = Expression();
        ExpectClosing((TokenKind)')', (TokenKind)'(', line);

        // Parentheses cut several values to one, and can't be assigned to. Else they mean nothing.
        _parenthesized = Single(inner);
        return _parenthesized;
    }

    private Expression Suffixed()
    {
        var e = Primary();
        while (true)
        {
            var line = _lexer.Line;
            switch (Kind)
            {
                case (TokenKind)'.':
                    _lexer.Next();
                    e = new IndexExpression(e, new Constant(new LuaValue(Name()), line), _lexer.LastLine);
                    break;
                case (TokenKind)'[':
                    _lexer.Next();
                    var key = Expression();
                    Expect(']');
                    e = new IndexExpression(e, key, _lexer.LastLine);
                    break;
                case (TokenKind)':':
                    _lexer.Next();
                    var method = Name();
                    e = new CallExpression(e, method, Arguments(), line);
                    break;
                case (TokenKind)'(' or TokenKind.String or (TokenKind)'{':
                    e = new CallExpression(e, null, Arguments(), line);
                    break;
                default:
                    return e;
            }
        }
    }

    private List<Expression> Arguments()
    {
        var line = _lexer.Line;
        if (Kind == TokenKind.String)
        {
            var text = new Constant(new LuaValue(_lexer.Current.Text), line);
            _lexer.Next();
            return [text];
        }

        if (Is('{'))
        {
            return [TableConstructor()];
        }

        if (!Is('('))
        {
            throw _lexer.ErrorNear("function arguments expected");
        }

        if (line != _lexer.LastLine)
        {
            throw _lexer.ErrorNear("ambiguous syntax (function call x new statement)");
        }

        _lexer.Next();
        var arguments = Is(')') ? [] : Expressions();
        ExpectClosing((TokenKind)')', (TokenKind)'(', line);
        return arguments;
    }

    private TableExpression TableConstructor()
    {
        var line = _lexer.Line;
        Expect('{');
        var items = new List<(Expression?, Expression)>();
        while (!Is('}'))
        {
            if (Kind == TokenKind.Name && _lexer.LookAhead() == (TokenKind)'=')
            {
                var name = new Constant(new LuaValue(Name()), line);
                Expect('=');
                items.Add((name, Expression()));
            }
            else if (Accept((TokenKind)'['))
            {
                var key = Expression();
                Expect(']');
                Expect('=');
                items.Add((key, Expression()));
            }
            else
            {
                items.Add((null, Expression()));
            }

            if (!Accept((TokenKind)',') && !Accept((TokenKind)';'))
            {
                break;
            }
        }

        ExpectClosing((TokenKind)'}', (TokenKind)'{', line);
        return new TableExpression(items, line);
    }

    private FunctionExpression Function(bool isMethod, int line)
    {
        var body = new FunctionBody { Line = line };
        _scope = new Scope(_scope, body);
        if (isMethod)
        {
            AddParameter(LuaString.From("self"));
        }

        Expect('(');
        while (!Is(')'))
        {
            if (Accept(TokenKind.Dots))
            {
                body.IsVararg = true;
                break;
            }

            if (Kind != TokenKind.Name)
            {
                throw _lexer.ErrorNear("<name> or '...' expected");
            }

            AddParameter(Name());
            if (!Accept((TokenKind)','))
            {
                break;
            }

            if (Is(')'))
            {
                throw _lexer.ErrorNear("<name> or '...' expected");
            }
        }

        Variable? arg = body.IsVararg ? new Variable(ArgTable.Name) : null;
        if (arg is not null)
        {
            Declare(arg);
        }

        Expect(')');
        body.Statements = Statements();
        if (arg is { IsUsed: true })
        {
            body.Statements.Insert(0, ArgTable.Declaration(arg, body));
        }

        body.LastLine = _lexer.Line;
        ExpectClosing(TokenKind.End, TokenKind.Function, line);
        _scope = _scope.Outer!;
        return new FunctionExpression(body, line);

        void AddParameter(LuaString name)
        {
            var variable = new Variable(name);
            body.Parameters.Add(variable);
            Declare(variable);
        }
    }
}
