using System.Buffers.Binary;

namespace Holdfast.Api;

/// <summary>
/// A node's settings for streams. All replicas must use the same ones, so XADD, XTRIM and XGROUP CREATE carry them as an extra argument
/// directly after the key. A call without that argument uses <see cref="Default"/>.
/// </summary>
/// <param name="BlockEntries">How many entries approximate trimming removes together; zero for as many as possible.</param>
/// <param name="BlockBytes">The size at which such a block ends early; zero for the largest size.</param>
/// <param name="IdempotencySeconds">The <see cref="StreamIdempotency.DurationSeconds"/> of a new stream.</param>
/// <param name="IdempotencyMessages">The <see cref="StreamIdempotency.MaxMessages"/> of a new stream.</param>
public readonly record struct StreamSettings(long BlockEntries, long BlockBytes, long IdempotencySeconds, long IdempotencyMessages)
{
    private const int Size = 4 + (4 * sizeof(long));

    /// <summary>The defaults of Redis. Results in the log depend on them, so they never change.</summary>
    public static StreamSettings Default => new(100, 4096, 100, 100);

    /// <summary>The state that a new stream starts with.</summary>
    public StreamIdempotency Idempotency => new((ulong)IdempotencySeconds, (ulong)IdempotencyMessages, 0, 0);

    // No option, ID or name in UTF-8 starts like this.
    private static ReadOnlySpan<byte> Prefix => [0xFF, 0, (byte)'s', (byte)'s'];

    /// <summary>Whether a function accepts the settings.</summary>
    public static bool AreTakenBy(Function function) =>
        function is Function.XAdd or Function.XTrim or Function.XTrimStep or Function.XGroupCreate;

    /// <summary>Reads an argument; null if it doesn't hold valid settings.</summary>
    public static StreamSettings? Read(ReadOnlySpan<byte> argument)
    {
        if (argument.Length != Size || !argument.StartsWith(Prefix))
        {
            return null;
        }

        var settings = new StreamSettings(NumberAt(argument, 0), NumberAt(argument, 1), NumberAt(argument, 2), NumberAt(argument, 3));
        return settings is { BlockEntries: >= 0, BlockBytes: >= 0, Idempotency.IsValid: true } ? settings : null;
    }

    /// <summary>The argument that holds these settings.</summary>
    public byte[] ToArgument()
    {
        byte[] argument = new byte[Size];
        Prefix.CopyTo(argument);
        ReadOnlySpan<long> numbers = [BlockEntries, BlockBytes, IdempotencySeconds, IdempotencyMessages];
        for (int i = 0; i < numbers.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(argument.AsSpan(Prefix.Length + (i * sizeof(long))), numbers[i]);
        }

        return argument;
    }

    private static long NumberAt(ReadOnlySpan<byte> argument, int index) =>
        BinaryPrimitives.ReadInt64LittleEndian(argument[(Prefix.Length + (index * sizeof(long)))..]);
}
