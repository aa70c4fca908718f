using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions.Plans;

/// <summary>
/// An operation on keys of several partitions, rewritten as steps on one key each. The right steps depend on what the keys hold, so they
/// are derived from the results of the previous round, until the results confirm the steps that produced them.
/// </summary>
internal abstract class SplitOperation(int steps)
{
    /// <summary>The encoded requests of the current round. A step that is not needed is null.</summary>
    public byte[]?[] Steps { get; private set; } = [];

    /// <summary>Whether the operation turned out not to be expressible as steps.</summary>
    public bool HasFailed { get; protected set; }

    /// <summary>The latest result of each step, or a guess at it; null if unknown.</summary>
    protected StepResult?[] Results { get; } = new StepResult?[steps];

    /// <summary>Chooses the steps of the first round. A good guess saves a round; a wrong one does no harm.</summary>
    public void Start(LocalReads? reads)
    {
        if (reads is not null)
        {
            Guess(reads);
        }

        Steps = Derive();
    }

    /// <summary>Takes the results of the current steps and derives the next ones. True if no further round is needed.</summary>
    public bool TakeResults(ref ReadOnlyMemory<byte> items, PlantedBugs bugs)
    {
        byte[]?[] sent = Steps;
        for (int i = 0; i < sent.Length; i++)
        {
            Results[i] = sent[i] is null ? null : StepResult.Take(ref items);
        }

        Steps = Derive();
        for (int i = 0; i < sent.Length; i++)
        {
            // A needless step may stay if it changed nothing.
            bool isWrong = Steps[i] is { } needed ? !needed.AsSpan().SequenceEqual(sent[i]) : Results[i] is { Changed: true };
            if (isWrong && !(bugs.CommitsGuessedMoves && sent[i] is not null))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Writes the result of the whole operation, once its steps are confirmed.</summary>
    public abstract void WriteItem(IBufferWriter<byte> output);

    /// <summary>Encodes a call whose first argument is its only key.</summary>
    protected static byte[] Call(Function function, params ReadOnlySpan<byte[]> arguments) =>
        Encode(new Request { Operation = function.Operation(), Key = arguments[0], Value = KeyContent.Call(function, arguments) });

    protected static byte[] Encode(in Request request)
    {
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        return encoded.WrittenSpan.ToArray();
    }

    /// <summary>Fills <see cref="Results"/> with what this node's replicas suggest.</summary>
    protected virtual void Guess(LocalReads reads)
    {
    }

    /// <summary>The steps that have the effect of the operation if <see cref="Results"/> are right.</summary>
    protected abstract byte[]?[] Derive();
}
