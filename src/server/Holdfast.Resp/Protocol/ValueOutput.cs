using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Resp.Protocol;

/// <summary>Takes the parts of a reply in order, each with the first byte that it has in RESP.</summary>
internal interface IReplyBuilder
{
    /// <summary>Adds an integer, a boolean as 1 or 0, or the length of an aggregate. A null has the length -1.</summary>
    void Add(byte type, long number);

    /// <summary>Adds a string, an error, or the digits of a double.</summary>
    void Add(byte type, ReadOnlySpan<byte> text);
}

/// <summary>
/// An output that takes no bytes: <see cref="RespWriter"/> passes it the parts of a reply instead. It is sealed, so that connections pay
/// only one comparison for it.
/// </summary>
internal sealed class ValueOutput(IReplyBuilder builder, Action<long> meter) : IBufferWriter<byte>
{
    /// <summary>Gets the parts.</summary>
    public IReplyBuilder Builder => builder;

    /// <summary>Receives the steps of a long conversion, so that the script can pause or end within it.</summary>
    public Action<long> Meter => meter;

    /// <inheritdoc/>
    public void Advance(int count) => throw NoBytes();

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0) => throw NoBytes();

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => throw NoBytes();

    private static Exception NoBytes() => Invariant.Unreachable("the reply to a script's command is never encoded");
}
