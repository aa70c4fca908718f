using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Resp.Clients;

/// <summary>The first byte of a broadcast. The numbers are sent between nodes: never change or reuse one. Backups use 9.</summary>
internal enum NodeRequestKind : byte
{
    /// <summary>The arguments of CLIENT LIST. The reply is the clients' lines.</summary>
    ListClients = 1,

    /// <summary>The arguments of CLIENT KILL. The reply is one byte for each client that was killed.</summary>
    KillClients = 2,

    /// <summary>A client ID and <c>timeout</c> or <c>error</c>. The reply is one byte if the client was blocked.</summary>
    Unblock = 3,

    /// <summary>A duration in ms and <c>all</c> or <c>write</c>.</summary>
    Pause = 4,

    /// <summary>No arguments.</summary>
    Unpause = 5,

    /// <summary>The sender has a monitor. From 0.5.0 on, it has the monitor's ID, and a second argument if repeated.</summary>
    Monitoring = 6,

    /// <summary>Lines for monitors, encoded as they are sent to them.</summary>
    MonitorLines = 7,

    /// <summary>The keys of <c>keymiss</c> events.</summary>
    KeyMisses = 8,

    /// <summary>The sender has dropped broadcasts. One byte follows: their kind.</summary>
    Dropped = 10,

    /// <summary>See <see cref="Search.RemoteCursors.Peek"/>.</summary>
    PeekCursor = 11,

    /// <summary>See <see cref="Search.RemoteCursors.Move"/>.</summary>
    MoveCursor = 12,
}

/// <summary>Encodes broadcasts: a kind, followed by arguments, each with its length as a little-endian u32.</summary>
internal static class NodeRequest
{
    /// <summary>A request with arguments.</summary>
    public static byte[] Encode(NodeRequestKind kind, params IReadOnlyList<string> arguments)
    {
        byte[] bytes = new byte[1 + arguments.Sum(static argument => sizeof(uint) + Encoding.UTF8.GetByteCount(argument))];
        var writer = new ByteWriter(bytes);
        writer.Byte((byte)kind);
        foreach (string argument in arguments)
        {
            writer.Bytes32(Encoding.UTF8.GetBytes(argument));
        }

        return bytes;
    }

    /// <summary>The key of the broadcasts of a kind, with which receivers learn of their loss. It is a channel name in notices.</summary>
    public static byte[] KeyOf(NodeRequestKind kind) => [0, (byte)kind];

    /// <summary>The arguments that follow the kind.</summary>
    public static List<string> ReadArguments(ReadOnlySpan<byte> body)
    {
        List<string> arguments = [];
        for (var reader = new ByteReader(body); !reader.IsAtEnd && !reader.Failed;)
        {
            arguments.Add(Encoding.UTF8.GetString(reader.Bytes32()));
        }

        return arguments;
    }
}
