namespace Holdfast.Json;

/// <summary>Receives a match, with the index of each child on the way to it. Returns false to stop.</summary>
internal delegate bool MatchHandler(ReadOnlySpan<byte> value, List<int> location);

/// <summary>Finds the values that a path matches, in Redis's order.</summary>
internal sealed class PathMatcher(Document document, FilterEvaluator? filters = null)
{
    private readonly List<int> _location = [];
    private FilterEvaluator? _filters = filters;
    private MatchHandler _handler = null!;

    /// <summary>An index that counts from the end if it is negative, limited to the range from zero to the count.</summary>
    public static int Clamp(long index, int count) => (int)Math.Clamp(index < 0 ? index + count : index, 0, count);

    /// <summary>False if the handler has stopped it.</summary>
    public bool Match(ReadOnlyMemory<PathStep> steps, MatchHandler handler) => Match(document.Root, steps.Span, handler);

    public bool Match(ReadOnlySpan<byte> start, ReadOnlySpan<PathStep> steps, MatchHandler handler)
    {
        _handler = handler;
        return Walk(start, steps);
    }

    private bool Walk(ReadOnlySpan<byte> value, ReadOnlySpan<PathStep> steps)
    {
        document.Budget.Visit(steps.IsEmpty || JsonText.HasChildren(value) ? value.Length : 0);
        bool isArray = JsonText.KindOf(value) == JsonKind.Array;
        return steps.IsEmpty ? _handler(value, _location) : !JsonText.HasChildren(value) || steps[0] switch
        {
            NamesStep step when !isArray => WalkNames(value, step, steps[1..]),
            IndexesStep step when isArray => WalkIndexes(value, step, steps[1..]),
            SliceStep step when isArray => WalkSlice(value, step, steps[1..]),
            ChildrenStep step => WalkChildren(value, step.Filter, steps[1..]),
            DescendantsStep => Walk(value, steps[1..]) && WalkChildren(value, filter: null, steps),
            _ => true,
        };
    }

    private bool WalkNames(ReadOnlySpan<byte> owner, NamesStep step, ReadOnlySpan<PathStep> rest)
    {
        foreach (byte[] name in step.QuotedNames)
        {
            document.Budget.Visit(owner.Length + name.Length);
            if (document.TryFindMember(owner, name, out Children member) && !Enter(member, rest))
            {
                return false;
            }
        }

        return true;
    }

    private bool WalkIndexes(ReadOnlySpan<byte> array, IndexesStep step, ReadOnlySpan<PathStep> rest)
    {
        foreach (long index in step.Indexes)
        {
            document.Budget.Visit(array.Length);
            Children element = document.ChildrenOf(array);
            if (element.MoveTo(Clamp(index, index < 0 ? element.Count() : int.MaxValue)) && !Enter(element, rest))
            {
                return false;
            }
        }

        return true;
    }

    private bool WalkSlice(ReadOnlySpan<byte> array, SliceStep step, ReadOnlySpan<PathStep> rest)
    {
        Children element = document.ChildrenOf(array);
        int count = element.Count();
        bool continues = true;
        for (long index = Clamp(step.Start, count); continues && index < Clamp(step.End, count); index += step.Stride)
        {
            continues = element.MoveTo((int)index) && Enter(element, rest);
        }

        return continues;
    }

    private bool WalkChildren(ReadOnlySpan<byte> value, Condition? filter, ReadOnlySpan<PathStep> rest)
    {
        for (Children child = document.ChildrenOf(value); child.MoveNext();)
        {
            if ((filter is null || (_filters ??= new FilterEvaluator(document)).Holds(filter, child.Value)) && !Enter(child, rest))
            {
                return false;
            }
        }

        return true;
    }

    private bool Enter(in Children child, ReadOnlySpan<PathStep> rest)
    {
        _ = Document.Below(_location.Count);
        _location.Add(child.Index);
        bool continues = Walk(child.Value, rest);
        _location.RemoveAt(_location.Count - 1);
        return continues;
    }
}
