using Holdfast.Buffers;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Search;

/// <summary>A node with four hashes in the index <c>i</c>.</summary>
public sealed class Shop : IDisposable
{
    public Shop()
        : this(BufferBudget.AmpleBytes)
    {
    }

    internal Shop(long budgetBytes)
    {
        Node = new FakeNode(4, Cluster, routes: new FakeShards(), access: Users.Access, budgetBytes: budgetBytes, computeWorker: Worker);
        Client = Node.Connect();
        Assert.Equal("+OK", Run("FT.CREATE i PREFIX 1 d: SCHEMA name TEXT SORTABLE kind TAG price NUMERIC"));
        Run("HSET d:1 name Rake kind a price 30 uses x,y");
        Run("HSET d:2 name hose kind a price 12.5 uses y");
        Run("HSET d:3 name Axe kind b price 4");
        Run("HSET d:4 name gift");
    }

    internal FakeCluster Cluster { get; } = new();

    internal FakeUsers Users { get; } = new();

    internal FakeWorker Worker { get; } = new();

    internal FakeNode Node { get; }

    internal FakeConnection Client { get; private set; }

    /// <summary>Returns the reply on one line, without the lengths of strings.</summary>
    public string Run(string words, params string[] more)
    {
        string reply = Client.Call([.. words.Split(' ', StringSplitOptions.RemoveEmptyEntries), .. more]);
        while (Worker.RunAll() > 0)
        {
            reply += Client.Send("");
        }

        return string.Join(' ', reply.Split("\r\n")[..^1].Where(line => line is not ['$', >= '0' and <= '9', ..]));
    }

    public void Reconnect()
    {
        Client.Dispose();
        Client = Node.Connect();
    }

    public void Dispose() => Client.Dispose();
}
