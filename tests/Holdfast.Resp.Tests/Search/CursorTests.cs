using System.Globalization;
using Holdfast.Resp.Search;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Search;

public sealed class CursorTests : IDisposable
{
    private readonly Shop _shop = new(32 << 20);

    private long UsedBytes => _shop.Node.Server.Budget.Replies.UsedBytes;

    public void Dispose() => _shop.Dispose();

    [Fact]
    public void Pages_continue_in_either_protocol_and_ignore_later_writes()
    {
        int id = Open();
        _shop.Run("DEL d:2");
        Assert.Equal($"*2 *3 :4 *2 name hose *2 name Axe :{id}", _shop.Run($"FT.CURSOR READ i {id} COUNT 2"));
        _shop.Run("HELLO 3");
        Assert.Equal(
            "*2 %5 +attributes *0 +format +STRING +results *1 %2 +extra_attributes %1 name gift +values *0 "
                + "+total_results :4 +warning *0 :0",
            Read(id));
        AssertNotFound(id);
        Assert.Equal(0, UsedBytes);
    }

    [Fact]
    public void Another_node_reads_and_deletes_a_cursor()
    {
        using var other = new Shop();
        other.Node.Gate.Others.Add(_shop.Node.Server.NodeService);
        (int id, int deleted) = (Open(), Open());

        Assert.Equal($"*2 *3 :4 *2 name hose *2 name Axe :{id}", other.Run($"FT.CURSOR READ i {id} COUNT 2"));
        Assert.Equal("*2 *2 :4 *2 name gift :0", other.Run($"FT.CURSOR READ i {id}"));
        Assert.Equal("+OK", other.Run($"FT.CURSOR DEL i {deleted}"));

        Assert.Equal($"-Cursor not found, id: {id}", other.Run($"FT.CURSOR READ i {id}"));
        Assert.Equal(0, UsedBytes);
    }

    [Fact]
    public void Idle_and_deleted_cursors_free_their_memory()
    {
        int id = Open("MAXIDLE 100");
        Assert.Equal("+OK", _shop.Run($"FT.CURSOR DEL i {Open()}"));
        _shop.Node.Tick(99);
        Read(id);
        _shop.Node.Tick(99);
        Assert.NotEqual(0, UsedBytes);
        _shop.Node.Tick(1);
        Assert.Equal(0, UsedBytes);
        AssertNotFound(id);
    }

    [Fact]
    public void Only_the_owner_reads_a_cursor_and_only_while_allowed()
    {
        LogIn("ann");
        int id = Open();
        LogIn("bob");
        AssertNotFound(id);
        LogIn("ann", "~d:1*");
        Assert.StartsWith("-NOPERM", Read(id), StringComparison.Ordinal);
    }

    [Fact]
    public void Abandoned_cursors_displace_only_those_of_their_user()
    {
        LogIn("ann");
        int kept = Open();
        LogIn("bob");
        int[] abandoned = [.. Enumerable.Range(0, CursorStore.MaxCursors).Select(_ => Open())];
        AssertNotFound(abandoned[0]);
        Assert.Contains("hose", Read(abandoned[1]), StringComparison.Ordinal);
        LogIn("ann");
        Assert.Contains("hose", Read(kept), StringComparison.Ordinal);
    }

    [Fact]
    public void Cursors_hold_at_most_a_quarter_of_the_memory_for_replies()
    {
        _shop.Run("HSET d:2 long", new string('x', 300_000));
        int[] ids = [.. Enumerable.Range(0, 9).Select(_ => Open("LOAD 1 long"))];
        Assert.InRange(UsedBytes, 1 << 20, 2 << 20);
        AssertNotFound(ids[0]);
    }

    [Fact]
    public void A_refused_read_loses_no_rows()
    {
        _shop.Run("HSET d:2 long", new string('x', 300_000));
        int id = Open("LOAD 1 long");
        _shop.Worker.IsFull = true;
        Assert.StartsWith("-TRYAGAIN", Read(id), StringComparison.Ordinal);
        _shop.Worker.IsFull = false;
        Assert.Contains("hose", Read(id), StringComparison.Ordinal);
    }

    private int Open(string options = "") =>
        int.Parse(_shop.Run($"FT.AGGREGATE i * LOAD 1 name WITHCURSOR COUNT 1 {options}").Split(':')[^1], CultureInfo.InvariantCulture);

    private string Read(int id) => _shop.Run($"FT.CURSOR READ i {id}");

    private void AssertNotFound(int id) => Assert.Equal($"-Cursor not found, id: {id}", Read(id));

    private void LogIn(string name, string keys = "~d:*")
    {
        _shop.Users.Set(FakeUsers.Named("ann", $"on +@all {keys}"), FakeUsers.Named("bob", "on +@all ~d:*"));
        _shop.Reconnect();
        Assert.Equal("+OK", _shop.Run($"AUTH {name} {FakeUsers.SecretOf(name)}"));
    }
}
