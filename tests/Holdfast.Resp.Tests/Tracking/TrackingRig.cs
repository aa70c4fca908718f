using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Tracking;

/// <summary>A node with a client that speaks RESP3, and another that writes.</summary>
public abstract class TrackingRig : IDisposable
{
    protected const string Ok = "+OK\r\n";
    protected const string Absent = "_\r\n";
    protected const string All = ">2\r\n$10\r\ninvalidate\r\n_\r\n";

    protected TrackingRig()
    {
        Node = new FakeNode(access: Users.Access);
        (Client, Writer) = (Connect(), Node.Connect());
    }

    protected FakeNode Node { get; }

    protected FakeConnection Client { get; }

    protected FakeConnection Writer { get; }

    private protected FakeUsers Users { get; } = new();

    public void Dispose()
    {
        Client.Dispose();
        Writer.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static string Invalidation(params string[] keys) => ">2\r\n$10\r\ninvalidate\r\n" + FakeConnection.Encode(keys);

    /// <summary>Commands that semicolons part.</summary>
    protected static string Lines(string commands) => commands.Replace(";", "\r\n", StringComparison.Ordinal) + "\r\n";

    protected FakeConnection Connect()
    {
        FakeConnection connection = Node.Connect();
        connection.Send("HELLO 3\r\n");
        return connection;
    }

    /// <summary>The client sends commands; gives all that it gets.</summary>
    protected string Ask(string commands) => Client.Send(Lines(commands));

    /// <summary>The other client writes; gives what the first one gets.</summary>
    protected string Write(string commands)
    {
        Writer.Send(Lines(commands));
        return Client.Send("");
    }
}
