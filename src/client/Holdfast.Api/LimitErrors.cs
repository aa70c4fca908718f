using System.Globalization;
using System.Text;

namespace Holdfast.Api;

/// <summary>
/// The details of <see cref="FaultCode.ValueTooLarge"/>, which covers all size limits. Each names its limit. Front ends show the detail,
/// except that Redis has an error of its own for a string that is too long.
/// </summary>
public static class LimitErrors
{
    /// <summary>Follows the text of a size limit in the Redis protocol, where the code of such an error is only ERR.</summary>
    public const string RedisTag = " (value-too-large)";

    private const int MiB = 1 << 20;

    /// <summary>A write would make a string too long.</summary>
    public static ReadOnlySpan<byte> StringWouldGrow => "the value would be longer than --max-value-bytes allows"u8;

    /// <summary>A batch was not applied, because of the size of its results.</summary>
    public static string ReplyTooLong { get; } = Text(
        $"the results exceed the limit of {Limits.MaxReplyBytes / MiB} MiB for one reply");

    /// <summary>A batch was applied, but its results can't be sent.</summary>
    public static ReadOnlyMemory<byte> AppliedReplyTooLong { get; } = Encoding.UTF8.GetBytes($"the batch was applied, but {ReplyTooLong}");

    /// <summary>A key is too long.</summary>
    public static string KeyTooLong { get; } = Text($"a key must have at most {Limits.MaxKeyBytes} bytes");

    /// <summary>A call has too many keys.</summary>
    public static string TooManyKeys { get; } = Text($"too many keys: the limit for this command is {Limits.MaxCallKeys}");

    /// <summary>A transaction would have to copy too many keys.</summary>
    public static string TooManyKeysToCopy { get; } = Text(
        $"too many keys: the limit is {Limits.MaxCopiedKeys} for a command across partitions; give the keys the same hash tag");

    /// <summary>The arguments of a call are too long.</summary>
    public static string ArgumentsTooLong { get; } = Text(
        $"the arguments of a command must total at most {Limits.MaxBatchBytes / MiB} MiB");

    /// <summary>A key can't be copied to the node that runs a command on several partitions.</summary>
    public static string KeyTooLargeToCopy { get; } = Text(
        $"a value exceeds the limit of {Limits.MaxBatchBytes / MiB} MiB for commands across partitions; give the keys the same hash tag");

    /// <summary>A transaction would write too much.</summary>
    public static string ChangesTooLarge { get; } = Text(
        $"too many changes for one transaction: the limit is {Limits.MaxBatchOperations} operations and {Limits.MaxBatchBytes / MiB} MiB");

    /// <summary>A request brings a string that is too long.</summary>
    public static string StringTooLong(int bytes, int maxBytes) => Text($"the value has {bytes} bytes; at most {maxBytes} are allowed");

    /// <summary>Whether a fault reports a limit of Holdfast. Such a fault aborts the transaction or script in which it occurs.</summary>
    public static bool IsLimit(FaultCode fault, ReadOnlySpan<byte> detail) =>
        fault is FaultCode.ValueTooLarge or FaultCode.KeyTooLarge || (fault == FaultCode.InvalidArgument && StoredErrors.IsLimit(detail));

    /// <summary>Whether an error of the Redis protocol reports a size limit.</summary>
    public static bool IsRedisLimit(string? error) => error is not null
        && (error.Contains(RedisTag, StringComparison.Ordinal) || error.StartsWith("ERR key-too-large ", StringComparison.Ordinal)
            || error.StartsWith(FaultCode.ValueTooLarge.Row().RedisText!, StringComparison.Ordinal));

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
