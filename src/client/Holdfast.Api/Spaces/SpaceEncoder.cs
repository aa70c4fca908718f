using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// Writes the fields of arguments and results of calls on spaces. Numbers are signed varints, and bytes follow their length.
/// </summary>
public readonly struct SpaceEncoder(IBufferWriter<byte> output)
{
    /// <summary>Writes a number.</summary>
    public void Number(long value)
    {
        var writer = new ByteWriter(output.GetSpan(ByteWriter.MaxVarintSize));
        writer.SignedVarint(value);
        output.Advance(writer.Written);
    }

    /// <summary>Writes a flag.</summary>
    public void Flag(bool value) => Number(value ? 1 : 0);

    /// <summary>Writes bytes.</summary>
    public void Bytes(ReadOnlySpan<byte> value)
    {
        Number(value.Length);
        output.Write(value);
    }

    /// <summary>Writes a range of keys.</summary>
    public void Keys(SpaceKeys keys)
    {
        Bytes(keys.Key.Span);
        Bytes(keys.End.Span);
    }
}
