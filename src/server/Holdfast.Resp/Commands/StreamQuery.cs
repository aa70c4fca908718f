using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>What an XREAD or XREADGROUP asks for, and the calls that it becomes.</summary>
/// <param name="Keys">The streams.</param>
/// <param name="Ids">For each, after which ID it is read, as the client wrote it.</param>
/// <param name="Group">The consumer group; null of XREAD.</param>
/// <param name="Consumer">The consumer in it.</param>
/// <param name="Count">How many entries of each stream at most; 0: any number.</param>
/// <param name="Options">The options that the client gave.</param>
internal sealed record StreamQuery(byte[][] Keys, byte[][] Ids, byte[]? Group, byte[] Consumer, long Count, StreamReadOptions Options)
{
    /// <summary>The argument of CLAIM; null without that option.</summary>
    public long? MinIdleMs { get; init; }

    /// <summary>About how many bytes it may deliver per stream; null without such a limit.</summary>
    public int? BytesPerStream { get; private init; }

    /// <summary>This read, with each stream limited to its share of the bytes that so many streams have in all.</summary>
    public StreamQuery Within(int bytes, int streams) => this with { BytesPerStream = bytes / streams };

    /// <summary>The call that reads all streams at one moment.</summary>
    public CallArguments ReadAll(long count) => Read(Keys, Ids, count, Options);

    /// <summary>The call that reads one stream as the client wrote it.</summary>
    public CallArguments Read(int stream) => Read([Keys[stream]], [Ids[stream]], Count, Options);

    /// <summary>The call that reads one stream for a client that has waited for entries after an ID.</summary>
    public CallArguments ReadAwaited(int stream, StreamId after, long count) =>
        Read([Keys[stream]], [Encoding.ASCII.GetBytes(after.ToString())], count, Options | StreamReadOptions.HasWaited);

    /// <summary>The call that says whether reading one would find something.</summary>
    public CallArguments Peek(int stream) => new(
        Function.XPeek,
        [Keys[stream]],
        Group is null ? [Ids[stream]]
        : MinIdleMs is { } minIdleMs ? [Ids[stream], Group, Consumer, Digits(minIdleMs)]
        : [Ids[stream], Group, Consumer]);

    private static byte[] Digits(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));

    private CallArguments Read(byte[][] keys, byte[][] ids, long count, StreamReadOptions options)
    {
        byte[] encoded = new byte[1 + (MinIdleMs is null ? 0 : sizeof(long)) + (BytesPerStream is null ? 0 : sizeof(uint))];
        if (BytesPerStream is { } bytes)
        {
            options |= StreamReadOptions.HasByteLimit;
            BinaryPrimitives.WriteInt32LittleEndian(encoded.AsSpan(^sizeof(uint)..), bytes);
        }

        encoded[0] = (byte)options;
        if (MinIdleMs is { } minIdleMs)
        {
            BinaryPrimitives.WriteInt64LittleEndian(encoded.AsSpan(1), minIdleMs);
        }

        byte[][] others = [Digits(count), encoded, .. ids];
        return Group is null ? new(Function.XRead, keys, others) : new(Function.XReadGroup, keys, [Group, Consumer, .. others]);
    }
}
