using System.Text;
using Holdfast.Redis;

namespace Holdfast.Workbench.Bench.Connections;

/// <summary>What a reply says, without its value.</summary>
/// <param name="IsNull">Whether it is the null of RESP2 or RESP3.</param>
/// <param name="Error">The text of an error; null when it is none.</param>
internal readonly record struct RespReply(bool IsNull, string? Error);

/// <summary>Reduces the replies to a benchmark's commands to their outcomes, without copying values. Not thread-safe.</summary>
internal sealed class RespReplyReader
{
    private readonly RespStreamParser _parser = new();

    /// <summary>Takes the next reply from the front of <paramref name="bytes"/>, or consumes them all and returns false.</summary>
    /// <exception cref="InvalidDataException">The reply is malformed, or of a type that no benchmark command returns.</exception>
    public bool TryRead(ref ReadOnlySpan<byte> bytes, out RespReply reply)
    {
        while (_parser.TryRead(ref bytes, out RespToken token))
        {
            if (!token.IsPartial)
            {
                reply = token.Type switch
                {
                    RespType.SimpleString or RespType.Integer or RespType.BulkString or RespType.Null => new RespReply(token.IsNull, null),
                    RespType.Error => new RespReply(false, Encoding.UTF8.GetString(token.Value)),
                    _ => throw new InvalidDataException($"unexpected reply type {token.Type}"),
                };
                return true;
            }
        }

        reply = default;
        return false;
    }
}
