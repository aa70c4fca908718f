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
    /// <summary>The call that reads all streams at one moment.</summary>
    public CallArguments ReadAll() => Read(Keys, Ids, Count, Options);

    /// <summary>The call that reads one.</summary>
    public CallArguments Read(int stream, StreamId after, long count, StreamReadOptions more = StreamReadOptions.None) =>
        Read([Keys[stream]], [Encoding.ASCII.GetBytes(after.ToString())], count, Options | more);

    /// <summary>The call that says whether reading one would find something.</summary>
    public CallArguments Peek(int stream) => new(Function.XPeek, [Keys[stream]], Group is null ? [Ids[stream]] : [Ids[stream], Group]);

    private CallArguments Read(byte[][] keys, byte[][] ids, long count, StreamReadOptions options)
    {
        byte[][] others = [Encoding.ASCII.GetBytes(count.ToString(CultureInfo.InvariantCulture)), [(byte)options], .. ids];
        return Group is null ? new(Function.XRead, keys, others) : new(Function.XReadGroup, keys, [Group, Consumer, .. others]);
    }
}
