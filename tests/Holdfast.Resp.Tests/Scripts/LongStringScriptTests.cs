using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;

namespace Holdfast.Resp.Tests.Scripts;

/// <summary>Scripts commit only what they write to a long string, and must leave what the same commands leave without a script.</summary>
public sealed class LongStringScriptTests : IDisposable
{
    private readonly FakeNode _node = new();
    private readonly FakeConnection _client;
    private readonly SeededRandom _random = new(1);

    public LongStringScriptTests() => _client = _node.Connect();

    public void Dispose() => _client.Dispose();

    [Fact]
    public void Random_scripts_leave_the_same_value_and_deadline_as_their_commands()
    {
        for (int script = 0; script < 400; script++)
        {
            string[][] commands = [.. Enumerable.Range(0, _random.Next(1, 6)).Select(_ => NextCommand())];
            foreach (string[] command in commands)
            {
                _client.Call([command[0], "plain", .. command[1..]]);
            }

            string source = string.Concat(commands.Select(command =>
                $"redis.pcall('{command[0]}', KEYS[1]{string.Concat(command[1..].Select(argument => $", '{argument}'"))}) "));
            Assert.Equal("$-1\r\n", _client.Call("EVAL", source, "1", "scripted"));
            Assert.Equal(_client.Call("GET", "plain"), _client.Call("GET", "scripted"));
            Assert.Equal(_client.Call("EXPIRETIME", "plain"), _client.Call("EXPIRETIME", "scripted"));
        }
    }

    [Fact]
    public void Random_scripts_read_the_same_bytes_as_their_commands()
    {
        using var nodes = new ScriptComparison();
        for (int round = 0; round < 300; round++)
        {
            // New bytes differ from those that an earlier copy has left in memory.
            string value = string.Concat(Enumerable.Range(0, _random.Next(600, 1000)).Select(_ => $"{_random.Next(int.MaxValue):x8}"));
            nodes.Run([$"SET k {value}"]);
            nodes.Run([.. Enumerable.Range(0, _random.Next(1, 4))
                .Select(_ => Enumerable.Range(0, _random.Next(1, 8)).Select(_ => NextReadOrWrite()).ToArray())]);
            nodes.Read("GET k", "GET other", "PEXPIRETIME k");
        }
    }

    [Fact]
    public void Changes_results_and_errors_of_many_chunks_arrive_whole()
    {
        string[] keys = [.. Enumerable.Range(0, 12).Select(i => $"k{i}")];
        string[] values = [.. keys.Select((_, i) => new string((char)('a' + i), (i + 1) * 30_000))];
        const string SetAll = "for i, key in ipairs(KEYS) do redis.call('SET', key, ARGV[i]) end return redis.call('MGET', unpack(KEYS))";

        Assert.Equal(FakeConnection.Encode(values), _client.Call(["EVAL", SetAll, $"{keys.Length}", .. keys, .. values]));
        Assert.Equal(FakeConnection.Encode(values), _client.Call(["MGET", .. keys]));
        Assert.Equal($"-{values[^1]}\r\n", _client.Call("EVAL", "return {err = ARGV[1]}", "0", values[^1]));
    }

    private string NextReadOrWrite()
    {
        // Mostly around the ends of pages.
        int at = Math.Max(0, (1024 * _random.Next(10)) + (_random.Chance(0.7) ? _random.Next(20) - 10 : _random.Next(1024)));
        int bit = (8 * at) + _random.Next(8);
        return _random.Next(44) switch
        {
            0 => "DEL k",
            1 => "PEXPIREAT k 1",
            2 => "GET k",
            3 => "BITCOUNT k",
            4 => "COPY k other REPLACE",
            5 => "GETEX k PERSIST",
            6 => "APPEND k ",
            7 => "STRLEN k",
            8 => "PERSIST k",
            < 11 => $"EXPIREAT k {4_000_000_000 + at}",
            < 15 => $"APPEND k {new string('a', _random.Next(1, 300))}",
            < 19 => $"GETRANGE k {at} {at + _random.Next(1500)}",
            < 22 => $"GETRANGE k {-at} {_random.Next(9000) - 3000}",
            < 27 => $"SETRANGE k {at} {_random.Next(1_000_000)}",
            < 31 => $"BITFIELD k INCRBY i48 {bit} {at} GET u16 #{_random.Next(4000)}",
            < 34 => $"BITFIELD_RO k GET u50 {bit}",
            < 38 => $"GETBIT k {bit}",
            _ => $"SETBIT k {bit} {_random.Next(2)}",
        };
    }

    // All bytes stay ASCII.
    private string[] NextCommand() => _random.Next(40) switch
    {
        0 => ["DEL"],
        1 => ["SET", new string('s', _random.Next(1900, 4000))],
        2 when _random.Chance(0.3) => ["LPUSH", "element"],
        3 or 4 => ["PERSIST"],
        5 or 6 or 7 => ["EXPIREAT", $"{4_000_000_000 + _random.Next(1000)}"],
        < 14 => ["APPEND", new string('a', _random.Next(50))],
        < 22 => ["SETRANGE", $"{_random.Next(6000)}", $"{_random.Next(1_000_000)}"],
        < 26 => ["BITFIELD", "SET", "u7", $"{(8 * _random.Next(7000)) + 1}", $"{_random.Next(2) * 65}", "INCRBY", "u7", "9", "1"],
        _ => ["SETBIT", $"{(8 * _random.Next(7000)) + _random.Next(1, 8)}", $"{_random.Next(2)}"],
    };
}
