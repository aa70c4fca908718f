namespace Holdfast.Search.Aggregation;

/// <summary>A step of a pipeline. It reads all its input. A row is valid only until the next one is read.</summary>
internal interface IStep
{
    IEnumerable<Cell[]> Run(IEnumerable<Cell[]> rows, AggregateRun run);
}

internal sealed class ApplyStep(Expression expression, int slot) : IStep
{
    public IEnumerable<Cell[]> Run(IEnumerable<Cell[]> rows, AggregateRun run)
    {
        foreach (Cell[] row in rows)
        {
            row[slot] = expression(row, run);
            yield return row;
        }
    }
}

internal sealed class FilterStep(Expression condition) : IStep
{
    public IEnumerable<Cell[]> Run(IEnumerable<Cell[]> rows, AggregateRun run)
    {
        long count = 0;
        foreach (Cell[] row in rows.Where(row => condition(row, run).IsTrue))
        {
            count++;
            yield return row;
        }

        run.Total = count;
    }
}
