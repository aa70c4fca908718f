namespace Holdfast.Search.Aggregation;

/// <summary>Parses and runs the steps of <c>FT.AGGREGATE</c> and <c>FT.HYBRID</c>.</summary>
internal sealed class Pipeline(RowSource source)
{
    private const int MaxSteps = 256;
    private const int MaxExpressionBytes = 64 << 10;

    private int _expressionBytes;

    public List<IStep> Steps { get; } = [];

    /// <summary>That of the rows after the last step.</summary>
    public RowLayout Layout { get; private set; } = source.Layout;

    /// <summary>Whether the result shows the fields of <c>LOAD *</c>.</summary>
    public bool NeedsAllFields => source.LoadsAll && !IsGrouped;

    private bool IsGrouped => Layout != source.Layout;

    /// <summary>Reads a step or a <c>LOAD</c>; false if none is next.</summary>
    public bool TryRead(ArgumentCursor arguments) =>
        TryAdd(arguments) && (Steps.Count <= MaxSteps ? true : throw SearchException.OverLimit("the aggregation", MaxSteps, "steps"));

    public AggregateResult Run(IEnumerable<Cell[]> input, AggregateRun run) =>
        new(Steps.Aggregate(input, (rows, step) => step.Run(rows, run)), Layout, run);

    private bool TryAdd(ArgumentCursor arguments)
    {
        if (arguments.TryTake("LOAD"))
        {
            source.ReadLoad(IsGrouped ? throw new SearchException("LOAD cannot be applied after GROUPBY") : arguments);
        }
        else if (arguments.TryTake("GROUPBY"))
        {
            var group = new GroupStep(arguments, Layout);
            Steps.Add(group);
            Layout = group.Layout;
        }
        else if (arguments.TryTake("APPLY"))
        {
            byte[] text = arguments.Take("APPLY");
            (Expression expression, byte[] name) = (Compile(text), arguments.TryTake("AS") ? arguments.Take("AS") : text);
            int slot = Layout.Find(name) ?? Layout.Add(name);
            Steps.Add(new ApplyStep(expression, slot));
        }
        else if (arguments.TryTake("FILTER"))
        {
            Steps.Add(new FilterStep(Compile(arguments.Take("FILTER"))));
        }
        else if (arguments.TryTake("SORTBY"))
        {
            (Steps is [.., PageStep { Keys: [] } last] ? last : AddPage()).ReadSort(arguments, Layout);
        }
        else if (arguments.TryTake("LIMIT"))
        {
            (Steps is [.., PageStep { HasLimit: false } last] ? last : AddPage()).ReadLimit(arguments);
        }
        else
        {
            return false;
        }

        return true;
    }

    private Expression Compile(byte[] text) => (_expressionBytes += text.Length) <= MaxExpressionBytes
        ? new ExpressionParser(text, Layout).Parse()
        : throw SearchException.OverLimit("the text of all expressions", MaxExpressionBytes, "bytes");

    private PageStep AddPage()
    {
        var page = new PageStep();
        Steps.Add(page);
        return page;
    }
}
