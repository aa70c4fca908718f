using System.Text;

namespace Holdfast.Lua.Tests.Running;

public sealed class HostTests
{
    private sealed class NotHereException : Exception;

    private readonly LuaState _state = new();

    private LuaValue Run(string source) => _state.Run(Script.Compile(source), Script.Plenty);

    [Fact]
    public void A_host_function_reads_its_arguments_and_pushes_its_results()
    {
        _state.SetGlobalTable("host", table => table.Set("describe", call =>
        {
            Assert.Equal(5, call.Count);
            LuaType[] types = [call.Type(1), call.Type(2), call.Type(3), call.Type(4), call.Type(5), call.Type(6)];
            Assert.Equal([LuaType.String, LuaType.Number, LuaType.Boolean, LuaType.Nil, LuaType.Table, LuaType.Nil], types);
            call.Push(call.Bytes(1));
            call.Push(call.Number(2) * 2);
            call.Push(!call[3].IsTrue);
            call.PushNil();
            call.Push(call[5][2]);
        }));

        Assert.Equal("a\0b 3 false nil y", Run(
            "local s, n, b, x, y = host.describe('a\\0b', 1.5, true, nil, {'x', 'y'}) return table.concat({s, n, tostring(b), tostring(x), y}, ' ')").Text());
    }

    [Fact]
    public void The_result_is_walked_as_a_table()
    {
        var result = Run("return {1, 'two', {ok = 'three'}, nil, 5, map = {a = 1}}");

        Assert.Equal(LuaType.Table, result.Type);
        Assert.Equal(1, result[1].Number);
        Assert.Equal("two", result[2].Text());
        Assert.Equal("three", result[3]["ok"u8].Text());
        Assert.True(result[4].IsNil);
        Assert.Equal(1, result["map"u8]["a"u8].Number);
        Assert.True(result["none"u8].IsNil);
        var entries = new List<string>();
        for (var (at, map) = (0, result["map"u8].Table!); map.TryNext(ref at, out var key, out var value);)
        {
            entries.Add($"{key}={value}");
        }

        Assert.Equal(["a=1"], entries);
    }

    [Fact]
    public void A_script_gets_tables_of_the_host()
    {
        _state.SetGlobalTable("host", table => table.Set("reply", call =>
        {
            var reply = call.NewTable(2, 1);
            reply.Set(1, "x"u8);
            reply.Set(2, new LuaValue(7.0));
            reply.Set("ok", new LuaValue(true));
            call.Push(reply);
        }));

        Assert.Equal("x7true2", Run("local r = host.reply() return r[1] .. r[2] .. tostring(r.ok) .. #r").Text());
    }

    [Fact]
    public void Errors_of_the_host_are_caught_by_pcall()
    {
        _state.SetGlobalTable("host", table =>
        {
            table.Set("fail", call => throw call.Error("no luck"));
            table.Set("refuse", call =>
            {
                var error = call.NewTable();
                error.Set("err", "ERR refused"u8);
                throw new LuaException(new LuaValue(error));
            });
        });

        Assert.Equal("user_script:1: no luck", Run("local ok, e = pcall(function() host.fail() end) return e").Text());
        Assert.Equal("ERR refused", Run("local ok, e = pcall(host.refuse) return e").Text());
        var exception = Assert.Throws<LuaException>(() => Run("local x\n\nhost.refuse()"));
        Assert.Equal(3, exception.Line);
        Assert.Equal("ERR refused", exception.Value["err"u8].Text());
    }

    [Theory]
    [InlineData("host.get()")]
    [InlineData("pcall(host.get)")]
    [InlineData("xpcall(host.get, function() return 1 end)")]
    [InlineData("coroutine.wrap(function() pcall(host.get) end)()")]
    [InlineData("table.sort({1, 2, 3}, function() host.get() end)")]
    public void An_exception_of_the_host_passes_through_the_script(string source)
    {
        var ready = false;
        _state.SetGlobalTable("host", table => table.Set("get", call =>
        {
            if (!ready)
            {
                throw new NotHereException();
            }
        }));

        Assert.Throws<NotHereException>(() => Run(source));
        ready = true;
        Run(source);
    }

    [Theory]
    [InlineData("local t = {} while true do t[#t + 1] = host.get() end")]
    [InlineData("local t = {} while true do t[#t + 1] = host.get().field end")]
    [InlineData("local t = {} while true do t[#t + 1] = select(2, pcall(host.get)) end")]
    public void What_the_host_gives_counts_as_the_scripts_memory(string source)
    {
        var text = new byte[10_000];
        var calls = 0;
        _state.SetGlobalTable("host", table => table.Set("get", call =>
        {
            Assert.InRange(++calls, 0, 10_000);
            if (source.Contains("pcall"))
            {
                throw new LuaException(new LuaValue(text));
            }

            if (!source.Contains("field"))
            {
                call.Push(new LuaValue(text));
                return;
            }

            var result = call.NewTable();
            result.Set("field", new LuaValue(text));
            call.Push(result);
        }));

        Assert.Equal(LuaLimit.Memory, Assert.Throws<LuaLimitException>(() => Run(source)).Limit);
    }

    [Fact]
    public void Nothing_of_a_run_is_left_for_the_next_one()
    {
        _state.SetGlobalStrings("KEYS", [Encoding.UTF8.GetBytes("k")]);
        Run("KEYS[1] = 'changed' KEYS.x = 1 cjson.encode_max_depth(5) math.randomseed(7)");
        _state.Reset();
        _state.SetGlobalStrings("KEYS", [Encoding.UTF8.GetBytes("k")]);

        Assert.Equal("knil1000", Run("return KEYS[1] .. tostring(KEYS.x) .. cjson.encode_max_depth()").Text());
        Assert.Equal(Run("return math.random()").Number, Run("return math.random()").Number);
        Assert.Equal(Run("return tostring({})").Text(), Run("return tostring({})").Text());
    }

    [Theory]
    [InlineData("KEYS = 1")]
    [InlineData("x = 1")]
    [InlineData("string.len = nil")]
    [InlineData("getmetatable('').__index = nil")]
    [InlineData("getmetatable(_G).__index = nil")]
    [InlineData("rawset(_G, 'x', 1)")]
    [InlineData("rawset(host, 'x', 1)")]
    [InlineData("setmetatable(host, {})")]
    [InlineData("table.insert(host, 1)")]
    [InlineData("table.sort(host)")]
    [InlineData("for k in pairs(host) do host[k] = nil end")]
    public void Scripts_change_no_global_table(string source)
    {
        _state.SetGlobalStrings("KEYS", []);
        _state.SetGlobalTable("host", table =>
        {
            table.Set(1, new LuaValue(2.0));
            table.Set(2, new LuaValue(1.0));
        });
        Assert.EndsWith("Attempt to modify a readonly table", Assert.Throws<LuaException>(() => Run(source)).Message);
    }

    [Fact]
    public void Many_threads_run_one_script_with_a_state_each()
    {
        var script = Script.Compile("local t = {} for i = 1, 100 do t['k' .. i] = KEYS[1] .. i end local n = 0 for k, v in pairs(t) do n = n + #v end return n");
        Parallel.For(0, 4, _ =>
        {
            var state = new LuaState();
            for (var i = 0; i < 200; i++)
            {
                state.SetGlobalStrings("KEYS", [Encoding.UTF8.GetBytes("key")]);
                Assert.Equal(492, state.Run(script, Script.Plenty).Number);
                state.Reset();
            }
        });
    }

    [Fact]
    public void A_small_script_allocates_little()
    {
        var script = Script.Compile("local n = host.incr(KEYS[1]) if n > tonumber(ARGV[1]) then return 0 end return n");
        _state.SetGlobalTable("host", table => table.Set("incr", call => call.Push((double)call.Bytes(1).Length)));
        ReadOnlyMemory<byte>[] keys = [Encoding.UTF8.GetBytes("rate:user")];
        ReadOnlyMemory<byte>[] arguments = [Encoding.UTF8.GetBytes("100")];
        var least = long.MaxValue;
        for (var i = 0; i < 100; i++)
        {
            var bytes = ManagedBytes.Begin();
            _state.SetGlobalStrings("KEYS", keys);
            _state.SetGlobalStrings("ARGV", arguments);
            var result = _state.Run(script, Script.Plenty).Number;
            _state.Reset();
            least = Math.Min(least, bytes.Allocated);
            Assert.Equal(9, result);
        }

        Assert.InRange(least, 0, 512);
    }
}
