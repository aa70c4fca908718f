using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

public sealed class ScriptLogTests : IDisposable
{
    private readonly FakeNode _node = new();
    private readonly FakeConnection _client;

    public ScriptLogTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("redis.LOG_WARNING, 'a', 1.5, {}, 'b'", "Warning: a 1.5 b")]
    [InlineData("redis.LOG_DEBUG, 'a\\255'", "Debug: a\uFFFD")]
    [InlineData("'no level'", "Notice: no level")]
    [InlineData("7, 'x'", "Notice: 7 x")]
    public void A_script_logs_its_strings_and_numbers(string arguments, string expected)
    {
        Assert.Equal(":1\r\n", _client.Call("EVAL", $"redis.log({arguments}) return 1", "0"));
        Assert.Equal([expected], _node.ScriptMessages);
    }

    [Fact]
    public void A_long_message_is_cut()
    {
        _client.Call("EVAL", "redis.log(redis.LOG_NOTICE, string.rep('x', 5000), 'y')", "0");
        Assert.Equal([$"Notice: {new string('x', 1024)}..."], _node.ScriptMessages);
    }

    [Fact]
    public void A_call_of_a_function_does_not_repeat_the_messages_of_its_library()
    {
        const string Library = "#!lua name=l\nlocal log = redis.log log(2, 'loaded')\n"
            + "redis.register_function('f', function() log(2, 'called') redis.log(2, 'again') end)";
        _client.Call("FUNCTION", "LOAD", Library);
        _client.Call("FUNCTION", "LIST");
        Assert.Contains("Notice: loaded", _node.ScriptMessages);
        _node.ScriptMessages.Clear();

        _client.Call("FCALL", "f", "0");
        Assert.Equal(["Notice: called", "Notice: again"], _node.ScriptMessages);
    }
}
