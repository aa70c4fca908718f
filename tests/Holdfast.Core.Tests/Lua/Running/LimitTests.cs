namespace Holdfast.Lua.Tests.Running;

public sealed class LimitTests
{
    private static readonly LuaLimits Small = new(Steps: 1_000_000, MemoryBytes: 1 << 20);

    private static LuaLimit Exceeds(string source, LuaLimits limits) =>
        Assert.Throws<LuaLimitException>(() => Script.Run(source, limits)).Limit;

    [Theory]
    [InlineData("while true do end")]
    [InlineData("repeat until false")]
    [InlineData("for i = 1, math.huge do end")]
    [InlineData("local function f() return f() end f()")]
    [InlineData("while true do pcall(function() while true do end end) end")]
    [InlineData("pcall(pcall, function() while true do end end)")]
    [InlineData("xpcall(function() while true do end end, function() end)")]
    [InlineData("coroutine.wrap(function() while true do end end)()")]
    [InlineData("while true do coroutine.wrap(function() end)() end")]
    [InlineData("local s = ('a'):rep(30) s:match(('a?'):rep(30) .. s)")]
    [InlineData("local s = ('a'):rep(2000) while true do s:find('.-b') end")]
    [InlineData("local t = {} for i = 1, 1000 do t[i] = i end while true do table.sort(t) end")]
    [InlineData("local s = ('x'):rep(100000) while true do s:upper() end")]
    [InlineData("local a, b = ('x'):rep(8e6), ('x'):rep(8e6) while true do local c = a == b or a < b end")]
    [InlineData("local a, b, t = ('x'):rep(8e6), ('x'):rep(8e6), {} t[a] = 1 while true do local c = t[b] end")]
    [InlineData("local t = {} for i = 1, 30000 do t[i .. ''] = 1 end for i = 1, 29999 do t[i .. ''] = nil end while true do next(t) end")]
    [InlineData("local s, p = ('a'):rep(8e6), ('a'):rep(4e6) .. 'b' while true do s:find(p, 1, true) end")]
    [InlineData("local s = ('1'):rep(8e6) while true do tonumber(s) end")]
    [InlineData("while true do string.format('%99.99f', 1e300) end")]
    [InlineData("load(function() return ' ' end)")]
    [InlineData("setmetatable({}, {__index = function(t, k) while true do end end}).x = 1 local t = setmetatable({}, {__index = function() while true do end end}) return t.x")]
    public void A_script_ends_after_its_steps_whatever_it_catches(string source) => Assert.Equal(LuaLimit.Steps, Exceeds(source, Small with { MemoryBytes = 64 << 20 }));

    [Theory]
    [InlineData("local s = 'x' while true do s = s .. s end")]
    [InlineData("local s = ('x'):rep(1e9)")]
    [InlineData("local s = ('x'):rep(100000) return s:gsub('x', s)")]
    [InlineData("local t = {} while true do t[#t + 1] = 1 end")]
    [InlineData("local t = {} while true do t = {t} end")]
    [InlineData("local t = {} local i = 0 while true do i = i + 1 t['k' .. i] = true end")]
    [InlineData("local t = {} while true do t[#t + 1] = function() return t end end")]
    [InlineData("local t = {} while true do t[#t + 1] = coroutine.create(function() end) end")]
    [InlineData("local s = ('x'):rep(1000) while true do KEYS[#KEYS + 1] = s .. #KEYS end")]
    [InlineData("local t, s = {}, ('x'):rep(1000) for i = 1, 100000 do t[i] = s end return table.concat(t)")]
    [InlineData("local s = ('\"'):rep(300000) return cjson.encode(s)")]
    [InlineData("local function f() return 1, f() end pcall(f)")]
    [InlineData("while true do pcall(string.rep, 'x', 1e8) end")]
    [InlineData("local t = {} while true do t[#t + 1] = ('x'):rep(10000 + #t):gmatch('.') end")]
    [InlineData("local t = {} while true do t[#t + 1] = coroutine.wrap(function() local s = ('x'):rep(10000) coroutine.yield() return s end) t[#t]() end")]
    [InlineData("local t = {} while true do t[#t + 1] = setmetatable({}, {__index = ('x'):rep(10000)}) end")]
    [InlineData("local t = {} while true do t[#t + 1] = cjson.new() end")]
    [InlineData("local t = {} while true do t[#t + 1] = loadstring(('x = 1 '):rep(100)) end")]
    [InlineData("local t = {} while true do t[('x'):rep(10000) .. #t] = true t[#t + 1] = 1 end")]
    [InlineData("return string.format('%s%s%s', ('x'):rep(300000), ('x'):rep(300000), ('x'):rep(300000))")]
    [InlineData("local up = {} local function grow() local old = up up = {old, ('x'):rep(1000)} end while true do grow() end")]
    public void A_script_ends_when_it_holds_more_than_it_may(string source)
    {
        var state = new LuaState();
        state.SetGlobalStrings("KEYS", []);
        var exception = Assert.Throws<LuaLimitException>(() => state.Run(Script.Compile(source), Small with { Steps = 100_000_000 }));
        Assert.Equal(LuaLimit.Memory, exception.Limit);
    }

    [Theory]
    [InlineData("for i = 1, 20000 do local s = ('x'):rep(1000) end return 'done'")]
    [InlineData("for i = 1, 100000 do local t = {i, i, i} end return 'done'")]
    [InlineData("local s = '' for i = 1, 5000 do s = s .. 'x' end return 'done'")]
    [InlineData("local q, first = {}, 1 for i = 1, 100000 do q[i] = 'x' .. i if i > 100 then q[first] = nil first = first + 1 end end return 'done'")]
    public void Garbage_does_not_count(string source) =>
        Assert.Equal("done", Script.Run(source, Small with { Steps = 100_000_000 }).Text());

    [Fact]
    public void Another_thread_stops_a_script()
    {
        var state = new LuaState();
        var started = new ManualResetEventSlim();
        state.SetGlobalTable("host", table => table.Set("started", call => started.Set()));
        var stopper = new Thread(() =>
        {
            started.Wait();
            state.Stop();
        });
        stopper.Start();

        var exception = Assert.Throws<LuaLimitException>(
            () => state.Run(Script.Compile("host.started() while true do pcall(function() while true do end end) end"), new LuaLimits(long.MaxValue, 1 << 20)));

        stopper.Join();
        Assert.Equal(LuaLimit.Stopped, exception.Limit);
        state.Reset();
        Assert.Equal(1, state.Run(Script.Compile("return 1"), Small).Number);
    }

    [Theory]
    [InlineData("local function f() return 1 + f() end f()", "stack overflow")]
    [InlineData("local t = setmetatable({}, {}) getmetatable(t).__index = function(t, k) return t[k] end return t.x", "C stack overflow")]
    [InlineData("local function f() return pcall(f) end local function g(...) if select('#', ...) > 1 then error('deep') end end local s = 'x' s:gsub('x', function() end) error('stack overflow')", "stack overflow")]
    [InlineData("local f f = function() string.gsub('x', 'x', f) end f()", "C stack overflow")]
    [InlineData("return ('a'):rep(5000):match(('a?'):rep(5000))", "pattern too complex")]
    [InlineData("return ('a'):rep(5000):match(('(a)'):rep(5000))", "too many captures")]
    public void Depth_is_an_error_of_Lua(string source, string message) =>
        Assert.EndsWith(message, Assert.Throws<LuaException>(() => Script.Run(source)).Message);

    [Theory]
    [InlineData("(", ")")]
    [InlineData("{", "}")]
    [InlineData("- ", "")]
    [InlineData("not ", "")]
    [InlineData("1 + ", "")]
    [InlineData("1 .. ", "")]
    [InlineData("f(", ")")]
    [InlineData("function() return ", " end")]
    public void Text_that_nests_without_end_does_not_compile(string open, string close)
    {
        var source = "return " + string.Concat(Enumerable.Repeat(open, 100_000)) + "1" + string.Concat(Enumerable.Repeat(close, 100_000));
        Assert.Throws<LuaSyntaxException>(() => Script.Compile(source));
    }

    [Fact]
    public void Depth_that_scripts_set_for_JSON_keeps_its_bound()
    {
        const string Source = "cjson.encode_max_depth(1000000) cjson.decode_max_depth(1000000) local t = {} for i = 1, 100000 do t = {t} end ";
        Assert.Contains("excessive nesting", Assert.Throws<LuaException>(() => Script.Run(Source + "cjson.encode(t)")).Message);
        Assert.Contains("too many nested", Assert.Throws<LuaException>(() => Script.Run(Source + "cjson.decode(('['):rep(100000))")).Message);
        Assert.Contains("stack overflow", Assert.Throws<LuaException>(() => Script.Run("cmsgpack.unpack(('\\145'):rep(100000))")).Message);
    }

    [Fact]
    public void Steps_are_counted_exactly()
    {
        var state = new LuaState();
        var script = Script.Compile("local n = 0 for i = 1, 1000 do n = n + i end return n");
        state.Run(script, Script.Plenty);
        var steps = state.Steps;

        Assert.InRange(steps, 2000, 2020);
        Assert.Equal(500_500, state.Run(script, Script.Plenty with { Steps = steps }).Number);
        Assert.Throws<LuaLimitException>(() => state.Run(script, Script.Plenty with { Steps = steps - 1 }));
    }
}
