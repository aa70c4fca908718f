using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>An encoded call on a space, and the way to decode its reply. <see cref="SpaceCalls"/> creates them.</summary>
/// <typeparam name="TResult">The result.</typeparam>
public sealed class SpaceCall<TResult>
{
    private readonly ReadOnlyMemory<byte> _key;
    private readonly Function _function;
    private readonly byte[] _body;
    private readonly Func<SpaceDecoder, TResult> _read;

    internal SpaceCall(SpaceName space, Function function, ReadOnlySpan<byte> argument, Func<SpaceDecoder, TResult> read)
        : this([space.Key], function, argument, read)
    {
    }

    internal SpaceCall(
        ReadOnlySpan<ReadOnlyMemory<byte>> keys, Function function, ReadOnlySpan<byte> argument, Func<SpaceDecoder, TResult> read)
    {
        (_key, _function, _read) = (keys[0], function, read);
        int size = CallBody.HeaderBytes + CallBodyWriter.SizeOf(argument);
        foreach (ReadOnlyMemory<byte> key in keys)
        {
            size += CallBodyWriter.SizeOf(key.Span);
        }

        _body = new byte[size];
        var writer = new CallBodyWriter(_body, function, keys.Length, keys.Length + 1);
        foreach (ReadOnlyMemory<byte> key in keys)
        {
            writer.Add(key.Span);
        }

        writer.Add(argument);
    }

    /// <summary>Whether it goes through the log.</summary>
    public bool IsWrite => _function.Row().IsWrite;

    /// <summary>The request, without an ID or options.</summary>
    public Request ToRequest() => new() { Operation = _function.Operation(), Key = _key.Span, Value = _body };

    /// <summary>Decodes the payload of a reply without a fault. The result refers to the payload's memory.</summary>
    public SpaceReply<TResult> Read(ReadOnlyMemory<byte> payload)
    {
        var input = new SpaceDecoder(payload);
        TResult result = _read(input);
        var reply = new SpaceReply<TResult>(SpaceResultReader.Header(input), result);
        Invariant.Require(input.IsComplete, "the result of a call on a space is well formed");
        return reply;
    }
}
