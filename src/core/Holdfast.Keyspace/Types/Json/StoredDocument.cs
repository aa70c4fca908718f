using System.Text;
using Holdfast.Api;
using Holdfast.Json;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Stores JSON documents, and runs their commands, which are in a project of their own.</summary>
internal sealed class StoredDocument() : StoredType<DocumentEdit>(KeyType.Json)
{
    private const int BytesPerElement = 32;
    private const int ParsedBytesPerStep = 4;
    private const int MaxShortBodyBytes = 32 << 10;
    private const int ResultChunkBytes = 1 << 20;

    public override FunctionImplementation[] Functions =>
    [
        .. JsonCommand.All.Select(static command => new FunctionImplementation(command.Function, (ref call) => Run(command, ref call))
        {
            Effort = new WriteEffort(call => Estimate(command, call))
            {
                IsShort = command.Function == Function.JsonSet ? SetsShortRoot : null,
            },
        }),
    ];

    public override ReadOnlySpan<byte> Split(ReadOnlySpan<byte> item, out ReadOnlySpan<byte> value)
    {
        value = item[ItemLayout.KeyLengthOf(item)..];
        return item[..^value.Length];
    }

    public override bool IsValid(in EditItem step, long count, in CallContext call) =>
        step.Step == EditStep.Take || (step.Step == EditStep.Put && ItemLayout.IsValid(step.Name, step.Value));

    public override int StepsToCheck(in EditItem step) => WorkMeter.TreeSteps + (step.Value.Length / ParsedBytesPerStep);

    public override long? ValueBytesOf(ReadOnlySpan<byte> log) => DocumentLog.TextBytesOf(log);

    protected override void Replay(in EditItem step, DocumentEdit edit)
    {
        if (step.Step == EditStep.Put)
        {
            edit.Put(step.Name, step.Value);
        }
        else if (step.Step == EditStep.Take)
        {
            edit.Remove(step.Name);
        }

        edit.Commit();
    }

    private static ApplyStatus Run(JsonCommand command, ref CallContext call)
    {
        DocumentEdit?[] documents = Open(ref call);
        if (!command.SkipsOtherTypes && Array.IndexOf(documents, null) >= 0)
        {
            return ApplyStatus.WrongType;
        }

        JsonCall run = Begin(command, documents, call);
        try
        {
            CopyResult(run.Run(), call);
            call.CountWork(run.Budget.Visits);
        }
        catch (DocumentException failure)
        {
            return failure.IsResultTooLong ? call.RefuseLength() : call.Refuse(Encoding.UTF8.GetBytes(failure.Message));
        }

        foreach (DocumentEdit? document in documents)
        {
            if (!run.IsTrial && document?.Commit() == true)
            {
                document.Notify(command.Event);
            }
        }

        return ApplyStatus.Applied;
    }

    // The old document is freed in the background, so its size doesn't matter.
    private static bool SetsShortRoot(ReadOnlySpan<byte> body)
    {
        if (body.Length > MaxShortBodyBytes || !CallBody.HasHeader(body) || CallBody.KeyCountOf(body) != 1)
        {
            return false;
        }

        var arguments = new ByteReader(body[CallBody.HeaderBytes..]);
        _ = arguments.Bytes(arguments.Varint());
        return arguments.Bytes(arguments.Varint()) is [(byte)'$' or (byte)'.'];
    }

    private static long Estimate(JsonCommand command, CallContext call)
    {
        long storedBytes = 0;
        for (CallContext keys = call; keys.KeysLeft > 0;)
        {
            storedBytes += keys.MemoryOf(keys.NextKey());
        }

        DocumentEdit?[] documents = Open(ref call);
        return Begin(command, documents, call).EstimateBytes(storedBytes) / BytesPerElement;
    }

    private static DocumentEdit?[] Open(ref CallContext call)
    {
        var documents = new DocumentEdit?[call.KeysLeft];
        for (int i = 0; i < documents.Length; i++, call.Meter.Add(WorkMeter.TreeSteps))
        {
            documents[i] = call.TryOpen(call.NextKey(), KeyType.Json, out DocumentEdit document) ? document : null;
        }

        return documents;
    }

    private static JsonCall Begin(JsonCommand command, DocumentEdit?[] documents, CallContext call)
    {
        var budget = new Budget(call.MaxValueBytes, call.MaxWorkMemoryBytes, call.Meter.Add, call.Meter.AddAllocation)
        {
            SplitsNumberArrays = call.Rules.SplitsNumberArrays,
        };
        return new JsonCall(command, documents, call.Arguments, budget, call.MaxReplyBytes);
    }

    private static void CopyResult(ReadOnlySpan<byte> result, in CallContext call)
    {
        call.Output.MakeRoom(result.Length, call.Meter);
        for (int length; !result.IsEmpty; result = result[length..])
        {
            length = Math.Min(result.Length, ResultChunkBytes);
            call.Meter.AddCopy(length);
            call.WriteResult(result[..length]);
        }
    }
}
