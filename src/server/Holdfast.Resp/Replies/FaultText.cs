using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Replies;

/// <summary>
/// Faults in the words of Redis. Codes that clients retry by themselves are given only when nothing was applied; an error
/// whose outcome is not known begins with <c>UNKNOWN</c>.
/// </summary>
internal static class FaultText
{
    /// <summary>What a session answers to data commands while its node does not know the cluster yet.</summary>
    public const string Starting = "LOADING Holdfast is starting: the partitions are not known yet";

    // What a function refuses with a code of Redis' own begins with it.
    private static readonly byte[][] Codes = [.. new[] { "WRONGTYPE ", "INVALIDOBJ ", "BUSYKEY ", "BUSYGROUP ", "NOGROUP ", "UNBLOCKED " }.Select(Encoding.ASCII.GetBytes)];

    /// <summary>The end of the error for a transaction that exceeds a limit.</summary>
    public static ReadOnlySpan<byte> TransactionAborted => "; none of the transaction's commands were applied"u8;

    /// <summary>The error of EXEC for a batch that failed.</summary>
    public static byte[] OfTransaction(in Reply reply, bool isWrite)
    {
        byte[] error = Of(reply.Fault, reply.Outcome, reply.Payload, isWrite);
        bool isAborted = reply.Outcome == Outcome.NotApplied && LimitErrors.IsLimit(reply.Fault, reply.Payload);
        return isAborted ? [.. error, .. TransactionAborted] : error;
    }

    /// <summary>Writes the error for a request that failed.</summary>
    public static void Write(RespWriter writer, in Reply reply, bool isWrite) =>
        writer.Error(Of(reply.Fault, reply.Outcome, reply.Payload, isWrite));

    /// <summary>The text of an error, with its code and without a line end.</summary>
    public static byte[] Of(FaultCode fault, Outcome outcome, ReadOnlySpan<byte> detail, bool isWrite)
    {
        if (fault == FaultCode.InvalidArgument && HasCode(detail))
        {
            return detail.ToArray();
        }

        if (fault == FaultCode.ValueTooLarge ? !StoredErrors.IsStringTooLong(detail)
            : fault == FaultCode.InvalidArgument && outcome != Outcome.Unknown && StoredErrors.IsLimit(detail))
        {
            return [.. "ERR "u8, .. StoredErrors.Explain(detail), .. Encoding.ASCII.GetBytes(LimitErrors.RedisTag)];
        }

        string text = isWrite && outcome == Outcome.Unknown ? "UNKNOWN outcome unknown: " : fault.Row().RedisText ?? $"ERR {fault.Name()} not-applied: ";
        return text.EndsWith(' ') ? [.. Encoding.UTF8.GetBytes(text), .. StoredErrors.Explain(detail)] : Encoding.UTF8.GetBytes(text);
    }

    private static bool HasCode(ReadOnlySpan<byte> detail)
    {
        foreach (byte[] code in Codes)
        {
            if (detail.StartsWith(code))
            {
                return true;
            }
        }

        return false;
    }
}
