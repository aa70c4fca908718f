using System.Buffers;
using Google.Protobuf;
using Holdfast.Wire.Frames;

namespace Holdfast.Runtime.Peers;

/// <summary>Encodes and decodes frames whose body is a Protobuf message.</summary>
internal static class ControlFrames
{
    public static ReadOnlySpan<byte> Encode(PeerFrame header, IMessage message)
    {
        var frame = new ArrayBufferWriter<byte>();
        header.Write(frame);
        message.WriteTo(frame);
        return frame.WrittenSpan;
    }

    /// <summary>Returns null for a malformed body. It comes from the network, so it is ignored and stops nothing.</summary>
    public static T? TryDecode<T>(MessageParser<T> parser, ReadOnlySpan<byte> body)
        where T : class, IMessage<T>
    {
        try
        {
            return parser.ParseFrom(body);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
