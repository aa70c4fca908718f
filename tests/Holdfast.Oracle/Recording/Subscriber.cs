using Holdfast.Oracle.Protocol;

namespace Holdfast.Oracle.Recording;

/// <summary>A subscription to one channel. Its messages wait in the socket until they are collected.</summary>
internal sealed class Subscriber : IDisposable
{
    private readonly RespConnection _connection;

    public Subscriber(RespConnection connection, string channel)
    {
        _connection = connection;
        try
        {
            if (connection.Call("SUBSCRIBE", channel) is { Items: null } error)
            {
                throw new IOException($"SUBSCRIBE returned {error}");
            }
        }
        catch (IOException)
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Adds the messages that were delivered since the last call. They stay in the list if the connection breaks.</summary>
    public void Collect(List<string> messages)
    {
        _connection.Send([["PING"]]);
        while (_connection.Read() is { Items: [{ Text: "message" }, _, { Text: { } message }] })
        {
            messages.Add(message);
        }
    }

    public void Dispose() => _connection.Dispose();
}
