namespace Holdfast.Json;

/// <summary>Evaluates the conditions of filters. As in Redis, a path in a condition has a value only if it has exactly one match.</summary>
internal sealed class FilterEvaluator(Document document)
{
    private const int MaxCachedBytes = 256;

    private readonly Dictionary<Operand, byte[]?> _fromRoot = [];
    private PatternMatcher? _patterns;

    public bool Holds(Condition condition, ReadOnlySpan<byte> value)
    {
        document.Budget.Visit(0);
        if (condition is not Junction junction)
        {
            return condition is Comparison test
                ? Compare(ValueOf(test.Left, value), test.Operator, ValueOf(test.Right, value))
                : ValueOf(((Presence)condition).Operand, value) is not null;
        }

        foreach (Condition part in junction.Parts)
        {
            if (Holds(part, value) != junction.NeedsAll)
            {
                return !junction.NeedsAll;
            }
        }

        return junction.NeedsAll;
    }

    private byte[]? ValueOf(Operand operand, ReadOnlySpan<byte> current)
    {
        if (!operand.IsFromRoot)
        {
            return operand.Constant ?? OnlyMatch(current, operand.Steps);
        }

        if (!_fromRoot.TryGetValue(operand, out byte[]? value)
            && (value = OnlyMatch(document.Root, operand.Steps)) is not { Length: > MaxCachedBytes })
        {
            _fromRoot[operand] = value;
        }

        return value;
    }

    private byte[]? OnlyMatch(ReadOnlySpan<byte> start, PathStep[] steps)
    {
        byte[]? only = null;
        new PathMatcher(document, this).Match(start, steps, (value, _) =>
        {
            only = only is null ? value.ToArray() : null;
            return only is not null;
        });
        return only;
    }

    private bool Compare(byte[]? left, string name, byte[]? right)
    {
        if (left is null || right is null || JsonText.KindOf(left) != JsonText.KindOf(right))
        {
            return name == "!=";
        }

        document.Budget.Visit(left.Length + right.Length);
        if (JsonText.HasChildren(left))
        {
            return name is "==" or "!=" && document.AreEqual(left, right) == (name == "==");
        }

        if (name == "=~")
        {
            _patterns ??= new PatternMatcher(document.Budget);
            return JsonText.KindOf(left) == JsonKind.String && _patterns.IsMatch(Unquote(left), Unquote(right));
        }

        int order = JsonText.KindOf(left) switch
        {
            JsonKind.Number => JsonNumber.Compare(left, right),
            JsonKind.String => Unquote(left).SequenceCompareTo(Unquote(right)),
            _ => left.AsSpan().SequenceCompareTo(right),
        };
        return order == 0 ? name is "==" or "<=" or ">=" : name == "!=" || name[0] == (order < 0 ? '<' : '>');
    }

    private ReadOnlySpan<byte> Unquote(byte[] quoted) => JsonString.Unquote(quoted, document.Budget);
}
