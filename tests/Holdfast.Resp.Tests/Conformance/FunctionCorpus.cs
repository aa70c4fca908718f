namespace Holdfast.Resp.Tests.Conformance;

/// <summary>Libraries of functions, and calls of them.</summary>
internal static class FunctionCorpus
{
    private const string Add = "redis.register_function('add', function(KEYS, ARGV) return redis.call('incrby', KEYS[1], ARGV[1]) end)";

    /// <summary>Codes of libraries that can't be loaded.</summary>
    private static readonly string[] Refused =
    [
        "return 1", "bad code", "redis.register_function()", "redis.register_function('f')", "redis.register_function('f', function() end, {}, 'more')", "redis.register_function(nil, function() end)",
        "redis.register_function('f', 'g')", "redis.register_function('a b', function() end)", "redis.register_function('', function() end)",
        "redis.register_function('f', function() end) redis.register_function('f', function() end)", "redis.register_function('add', function() end)", "return math.random()", "return redis.call('ping')",
        "return redis.setresp(3)", "a = 1", "mt = getmetatable(_G)", "redis.x = 1", "redis.redis.call('ping')", "error('boom')", "error({err='MY error'})",
        "redis.register_function{function_name=function() end, callback=function() end}", "redis.register_function{function_name='f', callback='g'}",
        "redis.register_function{function_name='f', callback=function() end, other='x'}", "redis.register_function{callback=function() end}", "redis.register_function{function_name='f'}",
        "redis.register_function{function_name='f', callback=function() end, flags='no-writes'}", "redis.register_function{function_name='f', callback=function() end, flags={'bogus'}}",
        "redis.register_function{function_name='f', callback=function() end, flags={function() end}}", "redis.register_function{[1]='x', function_name='f', callback=function() end}",
    ];

    private static readonly string[] Called =
    [
        "return 1", "return {KEYS[1], ARGV[1], #KEYS, #ARGV}", "return redis.call('set', KEYS[1], ARGV[1])", "return redis.call('get', KEYS[1])", "return redis.register_function('g', function() end)",
        "error('boom')", "error({err='MY error'})", "return nothing", "x = 1", "return 1 + nil", "redis.setresp(3) return redis.call('hgetall', 'none')", "return redis.pcall('nosuch')", "return redis.call('nosuch')",
        "return redis.status_reply('fine')", "return string.format('%d', 7)", "return type(redis.REDIS_VERSION)",
    ];

    /// <summary>The commands.</summary>
    public static IReadOnlyList<string> Lines { get; } =
    [
        "FUNCTION LIST", "FUNCTION STATS", "FCALL add 0", "FUNCTION DELETE l", "FUNCTION KILL", "FUNCTION", "FUNCTION FOO", "FUNCTION LOAD", "FUNCTION DELETE", "FUNCTION LIST FOO", "FUNCTION LIST LIBRARYNAME",
        Load("#!lua name=l", Add), "FUNCTION LIST", "FUNCTION LIST WITHCODE", "FUNCTION STATS", "FCALL add 1 n 5", "FCALL ADD 1 n 2", "FCALL add", "FCALL add x", "FCALL add -1", "FCALL add 2 n", "FCALL add 0", "FCALL_RO add 1 n 1", "GET n",
        Load("#!lua name=l", Add), Load("#!LUA name=L", Add), "FUNCTION LOAD FOO \"#!lua name=l\\n\"", "FUNCTION LOAD REPLACE FOO \"#!lua name=l\\n\"",
        .. new[] { "#!lua", "#!lua name=", "#!lua name=a-b", "#! name=m", "#!js name=m", "#!lua name=m foo=bar", "#!lua name=m name=n", "#!lua name=\\\"m", "lua name=m", "" }.Select(header => Load(header, Add)),
        "FUNCTION LOAD \"#!lua name=m\"",
        .. Refused.Select(code => Load("#!lua name=m", code)),
        .. Refused.Take(3).Select(code => Load("#!lua name=l", code, "REPLACE ")),
        "FUNCTION LIST", "FCALL add 1 n 1", Load("#!lua name=m", "redis.register_function{function_name=7, callback=function() end, description=1}"), "FUNCTION LIST LIBRARYNAME m", "FUNCTION DELETE m",
        Load("#!lua name=\\\"quoted\\\"", "redis.register_function{function_name='told', description='what it does', flags={'no-writes', 'allow-oom'}, callback=function(keys) return redis.call('get', keys[1]) end}"),
        "FUNCTION LIST LIBRARYNAME quo*", "FUNCTION LIST WITHCODE LIBRARYNAME none", "FUNCTION LIST WITHCODE WITHCODE", "FUNCTION LIST LIBRARYNAME a LIBRARYNAME b", "FCALL told 1 n", "FCALL_RO told 1 n", "FUNCTION DELETE quoted", "FCALL told 1 n",
        .. Called.SelectMany(code => new[] { Load("#!lua name=c", $"redis.register_function('f', function(KEYS, ARGV)\\n {code}\\n end)", "REPLACE "), "FCALL f 1 k v w" }),
        Load("#!lua name=w", "redis.register_function{function_name='w', flags={'no-writes'}, callback=function() return redis.call('set', 'k', 1) end}"), "FCALL w 0", "FCALL_RO w 0",
        Load("#!lua name=g", "local lib = redis\\n redis.register_function('g', function() lib.register_function('h', function() end) end) redis.register_function('m', function() lib.x = 1 end)"), "FCALL g 0", "FCALL m 0",
        "COMMAND GETKEYS FCALL f 2 a b c", "COMMAND GETKEYS FCALL_RO f 1 a b", "EVAL \"return redis.call('fcall', 'f', 0)\" 0", "EVAL \"return redis.call('function', 'list')\" 0", "EVAL_RO \"#!lua\\nreturn 1\" 0",
        string.Join("\r\n", "MULTI", "SET k 1", "FCALL add 1 k 4", "GET k", "EXEC"),
        "FLUSHALL", "FUNCTION STATS", "FUNCTION FLUSH FOO", "FUNCTION FLUSH SYNC FOO", "FUNCTION FLUSH ASYNC", "FUNCTION LIST", "FUNCTION RESTORE foo", "FUNCTION RESTORE foo bar", "FUNCTION RESTORE foo FLUSH baz", "FUNCTION RESTORE",
        "FUNCTION STATS",
    ];

    private static string Load(string header, string code, string option = "") => $"FUNCTION LOAD {option}\"{header}\\n{code}\"";
}
