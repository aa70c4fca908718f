using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Holdfast.Oracle.Protocol;

/// <summary>A blocking connection to a Redis server or a node. A broken connection throws <see cref="IOException"/>.</summary>
internal sealed class RespConnection : IDisposable
{
    /// <summary>Only ends a run that hangs. It is longer than any timeout of a node.</summary>
    public static readonly TimeSpan HangTimeout = TimeSpan.FromSeconds(90);

    private readonly NetworkStream _stream;
    private readonly BufferedStream _input;

    public RespConnection(Socket socket)
    {
        socket.ReceiveTimeout = socket.SendTimeout = (int)HangTimeout.TotalMilliseconds;
        _stream = new NetworkStream(socket, ownsSocket: true);
        _input = new BufferedStream(_stream);
    }

    public static Socket Connect(IPEndPoint address)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Connect(address);
            return socket;
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            throw new IOException($"{address}: {failure.Message}", failure);
        }
    }

    public static bool IsHang(IOException failure) => failure.InnerException is SocketException { SocketErrorCode: SocketError.TimedOut };

    public Reply Call(params string[] command) => Pipeline([command])[0];

    public Reply[] Pipeline(IReadOnlyList<string[]> commands)
    {
        Send(commands);
        return Read(commands.Count);
    }

    public void Send(IEnumerable<string[]> commands)
    {
        var text = new StringBuilder();
        foreach (string[] command in commands)
        {
            text.Append('*').Append(command.Length).Append("\r\n");
            foreach (string word in command)
            {
                text.Append('$').Append(word.Length).Append("\r\n").Append(word).Append("\r\n");
            }
        }

        _stream.Write(Encoding.Latin1.GetBytes(text.ToString()));
    }

    public Reply[] Read(int count)
    {
        var replies = new Reply[count];
        for (int i = 0; i < count; i++)
        {
            replies[i] = Read();
        }

        return replies;
    }

    public Reply Read()
    {
        char type = ReadCharacter();
        string line = ReadLine();
        return type switch
        {
            '+' or '-' or ':' or ',' or '#' or '(' => new Reply(type, line),
            '_' => new Reply(type),
            '$' or '*' when line == "-1" => new Reply(type),
            '$' or '=' => new Reply(type, ReadBulk(int.Parse(line))),
            '*' or '~' or '>' => new Reply(type, Items: Read(int.Parse(line))),
            '%' => new Reply(type, Items: Read(2 * int.Parse(line))),
            _ => throw new InvalidDataException($"not a RESP value: {type}{line}"),
        };
    }

    public void Dispose()
    {
        _input.Dispose();
        _stream.Dispose();
    }

    private char ReadCharacter() =>
        _input.ReadByte() is >= 0 and int value ? (char)value : throw new EndOfStreamException("the server closed the connection");

    private string ReadLine()
    {
        var line = new StringBuilder();
        for (char next = ReadCharacter(); next != '\n'; next = ReadCharacter())
        {
            line.Append(next);
        }

        return line.ToString(0, line.Length - 1);
    }

    private string ReadBulk(int length)
    {
        byte[] bytes = new byte[length + 2];
        _input.ReadExactly(bytes);
        return Encoding.Latin1.GetString(bytes, 0, length);
    }
}
