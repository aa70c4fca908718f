using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Keyspace;

internal sealed class StoredSortedSet() : StoredType<SortedSetEdit>(KeyType.SortedSet)
{
    public override FunctionImplementation[] Functions =>
        [.. SortedSetFunctions.All, .. SortedSetRanges.All, .. SortedSetAlgebra.All, .. GeoFunctions.All, .. GeoSearchFunctions.All];

    public override ReadOnlySpan<byte> Split(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> value)
    {
        value = default;
        return SortedSetEdit.Split(item, out _);
    }

    public override ReadOnlySpan<byte> ValueInLog(ReadOnlySpan<byte> item, ReadOnlySpan<byte> value, Span<byte> buffer)
    {
        SortedSetEdit.Split(item, out double score);
        BinaryPrimitives.WriteDoubleLittleEndian(buffer, score);
        return buffer;
    }

    public override ReadOnlySpan<byte> EncodingOf(Record record, ReplayRules rules) =>
        CollectionItems.FitListpack(record) ? "listpack"u8 : "skiplist"u8;

    public override bool IsValid(in EditItem step, long count, in CallContext call) => step.Step switch
    {
        EditStep.Put => step.Value.Length == sizeof(double) && !double.IsNaN(ScoreOf(step)),
        EditStep.Take => true,
        EditStep.Remove => step is { Index: >= 0, Count: >= 0 } && call.Rules.HasRankRemovals,
        _ => false,
    };

    public override unsafe void Fill(ReadOnlySpan<byte> log, ref EditReader reader, CollectionEdit edit)
    {
        // The filler refers to the members in the log.
        fixed (byte* pinned = log)
        {
            using var filler = new SortedSetFiller((SortedSetEdit)edit);
            for (EditReader ahead = reader; ahead.TryRead(out EditItem item) && item.Step == EditStep.Put; reader = ahead)
            {
                edit.Meter.Add(WorkMeter.TreeSteps / 2);
                filler.Add(item.Name, ScoreOf(item));
            }

            filler.Complete();
        }
    }

    protected override void Replay(in EditItem step, SortedSetEdit edit)
    {
        if (step.Step == EditStep.Put)
        {
            edit.Put(step.Name, ScoreOf(step));
        }
        else if (step.Step == EditStep.Take)
        {
            edit.Remove(step.Name);
        }
        else if (step.Step == EditStep.Remove && step.Index < edit.Count)
        {
            // The size after earlier steps is unknown when a log is checked, so the range is cut as in ZREMRANGEBYRANK.
            edit.RemoveRange(step.Index, Math.Min(step.Count, edit.Count - step.Index));
        }
    }

    private static double ScoreOf(in EditItem step) => BinaryPrimitives.ReadDoubleLittleEndian(step.Value);
}
