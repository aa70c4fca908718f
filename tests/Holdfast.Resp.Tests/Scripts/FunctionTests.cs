using Holdfast.Api;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

public sealed class FunctionTests
{
    private readonly FakeNode _node = new();

    [Fact]
    public void A_library_begins_anew_with_each_call()
    {
        using FakeConnection client = _node.Connect();
        client.Call("FUNCTION", "LOAD", "#!lua name=l\nlocal calls = 0\nredis.register_function('count', function() calls = calls + 1 return calls end)");
        Assert.Equal(":1\r\n", client.Call("FCALL", "count", "0"));
        Assert.Equal(":1\r\n", client.Call("FCALL", "count", "0"));
    }

    [Fact]
    public void A_library_that_somebody_overtook_is_loaded_on_what_there_is_then()
    {
        using FakeConnection client = _node.Connect();
        int refused = 0;
        _node.Gate.Fails = (operation, _) => operation == Operation.SetLibraries && refused++ < 2 ? new Fault(FaultCode.ConditionFailed, Outcome.NotApplied, "overtaken") : null;
        Assert.Equal("$1\r\nl\r\n", client.Call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 1 end)"));
        Assert.Equal(3, refused);
        Assert.Equal(":1\r\n", client.Call("FCALL", "f", "0"));
    }

    [Fact]
    public void A_library_that_takes_too_long_to_load_is_refused()
    {
        using FakeConnection client = _node.Connect();
        Assert.StartsWith("-ERR FUNCTION LOAD timeout", client.Call("FUNCTION", "LOAD", "#!lua name=l\nwhile true do end"), StringComparison.Ordinal);
        Assert.StartsWith("-ERR FUNCTION LOAD timeout", client.Call("FUNCTION", "LOAD", "#!lua name=l\nlocal t = {} for i = 1, 1e9 do t[i] = {} end"), StringComparison.Ordinal);
        Assert.Equal("*0\r\n", client.Call("FUNCTION", "LIST"));
    }

    [Fact]
    public void A_transaction_calls_the_functions_that_it_restores()
    {
        using FakeConnection client = _node.Connect();
        client.Call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 1 end)");
        string dump = client.Call("FUNCTION", "DUMP");
        client.Call("FUNCTION", "LOAD", "REPLACE", "#!lua name=l\nredis.register_function('f', function() return 2 end)");
        client.Call("MULTI");
        client.Call("FCALL", "f", "0");
        client.Call("FUNCTION", "RESTORE", dump[(dump.IndexOf('\n', StringComparison.Ordinal) + 1)..^2], "REPLACE");
        client.Call("FCALL", "f", "0");
        Assert.Equal("*3\r\n:2\r\n+OK\r\n:1\r\n", client.Call("EXEC"));
    }

    [Fact]
    public void A_transaction_caches_its_script_even_if_replies_are_turned_off()
    {
        using FakeConnection client = _node.Connect();
        client.Call("CLIENT", "REPLY", "OFF");
        client.Call("MULTI");
        client.Call("EVAL", "return 1", "0");
        client.Call("EXEC");
        client.Call("CLIENT", "REPLY", "ON");
        Assert.Equal(":1\r\n", client.Call("EVALSHA", "e0e1f9fabfc9d4800c877a703b823ac0578ff8db", "0"));
    }

    [Fact]
    public void A_library_that_is_too_large_aborts_its_transaction()
    {
        using FakeConnection client = _node.Connect();
        string library = "#!lua name=l\nredis.register_function('f', function() return 1 end)";
        client.Call("MULTI");
        string reply = client.Call("FUNCTION", "LOAD", library.PadRight(FunctionLibraries.MaxLibraryBytes + 1));
        Assert.Equal($"-ERR {FunctionLibraries.TooLarge}\r\n", reply);
        Assert.StartsWith("-EXECABORT", client.Call("EXEC"), StringComparison.Ordinal);
    }

    [Fact]
    public void What_was_dumped_is_restored()
    {
        using FakeConnection client = _node.Connect();
        client.Call("FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() return 1 end)");
        string dump = client.Call("FUNCTION", "DUMP");
        string payload = dump[(dump.IndexOf('\n', StringComparison.Ordinal) + 1)..^2];
        Assert.Equal("-ERR Library l already exists\r\n", client.Call("FUNCTION", "RESTORE", payload));
        Assert.Equal("+OK\r\n", client.Call("FUNCTION", "RESTORE", payload, "REPLACE"));
        Assert.Equal("+OK\r\n", client.Call("FUNCTION", "FLUSH"));
        Assert.Equal("-ERR Function not found\r\n", client.Call("FCALL", "f", "0"));
        Assert.Equal("+OK\r\n", client.Call("FUNCTION", "RESTORE", payload, "flush"));
        Assert.Equal(":1\r\n", client.Call("FCALL", "f", "0"));
    }
}
