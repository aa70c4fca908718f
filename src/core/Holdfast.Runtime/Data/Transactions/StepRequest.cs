using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>The steps of transactions over several partitions, as requests between nodes.</summary>
internal static class StepRequest
{
    /// <summary>
    /// A longer step travels to its leader in pieces (docs/adr/0052). The limit is lower than for other requests, because a
    /// step is copied more often, and a node handles the steps of many partitions in a row.
    /// </summary>
    public const int MaxWholeBytes = 4 << 20;

    /// <summary>Whether a request is a step above <see cref="MaxWholeBytes"/>.</summary>
    public static bool IsLarge(in Request request) => request.Value.Length > MaxWholeBytes && request.Operation.Row().IsStep;

    /// <summary>What a step that was checked before carries.</summary>
    public static TransactionBody BodyOf(in Request step)
    {
        bool read = TransactionBody.TryRead(step.Value, out TransactionBody body);
        Invariant.Require(read, "a step of a transaction was checked before");
        return body;
    }

    /// <summary>A step's operations, as the batch that it would be on its own.</summary>
    public static Request BatchOf(in Request step)
    {
        TransactionBody body = BodyOf(step);
        return new Request
        {
            Operation = Operation.Batch,
            Flags = body.Is(TransactionFlags.Sequential) ? RequestFlags.Sequential : RequestFlags.None,
            Value = body.Operations,
        };
    }

    /// <summary>Whether a step fits into one request with its header, a token and its key, and its operations and messages.</summary>
    public static bool Fits(in TransactionBody body, long otherBytes) =>
        body.EncodedBytes + otherBytes + 4096 + Limits.MaxKeyBytes <= NativeProtocol.MaxMessageBytes;

    /// <summary>Writes a step.</summary>
    /// <param name="operation">Which one.</param>
    /// <param name="partition">Where it is to be done.</param>
    /// <param name="id">The number that its reply is to carry.</param>
    /// <param name="timeoutMs">How long to wait for it.</param>
    /// <param name="body">What it carries.</param>
    /// <param name="options">
    /// Gives a step its flags, time, slot version, rank and claim, and a decision its messages, reply limit, and session number or token.
    /// A token comes with the batch's key, whose slot it belongs to.
    /// </param>
    /// <param name="output">Where it is written.</param>
    /// <param name="operations">Further <see cref="TransactionBody.Operations"/>, which are the end of a body.</param>
    public static void Write(
        Operation operation, PartitionId partition, ulong id, uint timeoutMs, in TransactionBody body, scoped in Request options,
        PooledBuffer output, ChunkedBuffer? operations = null)
    {
        var step = new Request
        {
            Operation = operation,
            Flags = options.Flags,
            Partition = partition,
            Id = id,
            TimeoutMs = timeoutMs,
            Messages = options.Messages,
            Argument = options.Argument,
            Revision = options.Revision,
            Session = options.Session,
            Token = options.Token,
            Key = options.Token.IsEmpty ? default : options.Key,
            Fingerprint = options.Fingerprint,
            ReplyLimit = options.ReplyLimit,
            TimeMs = options.TimeMs,
            Writer = options.Writer,
            SlotVersion = options.SlotVersion,
        };
        output.GetSpan(step.EncodedBytes + body.EncodedBytes + (int)(operations?.Length ?? 0));
        Range header = output.SkipHeader(step.EncodedBytes - step.Messages.Length);
        body.Write(output);
        operations?.CopyTo(output);
        step.Value = output.Reopen(header, step.Messages.Length);
        step.Write(output);
        output.RequireInPlace(step.Value, step.Messages.Length);
    }
}
