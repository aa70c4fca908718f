using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The ranges of names that a step of a transaction locks besides the keys of its operations.</summary>
public static class StepScope
{
    /// <summary>Visits them.</summary>
    public static void Visit<TVisitor>(in TransactionBody step, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        if (step.LocksOnlyDatabase)
        {
            foreach ((byte[] start, byte[] end) in DatabaseRanges.Of(DatabaseSet.Of(step)))
            {
                visitor.VisitRange(start, end, isWritten: true);
            }
        }
        else if (step.IsAboutAll)
        {
            visitor.VisitRange(default, default, step.Is(TransactionFlags.Flushes));
        }
    }
}
