using Holdfast.Buffers;

namespace Holdfast.Simulation.Tests;

/// <summary>Nodes with different budgets, which allow results of 128, 192 and 256 KiB.</summary>
public sealed class ResultBudgetTests : IDisposable
{
    private const string OverBudget = "ERR the reply would be longer than the node's buffer limit of ";

    private readonly RedisScene _redis = new(
        static options => options with { Budget = new BufferBudget((2 + (options.Self.Value % 3)) * (256L << 10)) });

    public void Dispose() => _redis.Dispose();

    [Fact]
    public void A_result_that_the_node_cannot_buffer_fails_its_whole_command_or_transaction()
    {
        Fill("RPUSH {a}list", 5);
        Fill("SADD {a}set", 5);
        string[] strings = [.. "abcdef".Select(static tag => $"{{{tag}}}s")];
        Array.ForEach(strings, key => _redis.Call($"SET {key} x*60000"));
        Func<string>[] attempts =
        [
            () => _redis.Call("LRANGE {a}list 0 -1"),
            () => _redis.Call("DUMP {a}list"),
            () => _redis.Call("LPOP {a}list 5"),
            () => _redis.Call("SPOP {a}set 5"),
            () => _redis.Call("LMPOP 2 {b}none {a}list LEFT COUNT 5"),
            () => _redis.Exec("LRANGE {a}list 0 -1", "DEL {a}list"),
            () => _redis.Exec("LRANGE {a}list 0 -1", "DEL {a}list {b}s"),
            () => _redis.Exec("DEL {b}s", "LRANGE {a}list 0 -1"),
            () => _redis.Exec([.. Enumerable.Repeat("LPOP {a}list", 5)]),
            () => _redis.Exec([.. Enumerable.Repeat("GET {a}s", 5)]),
            () => _redis.Exec([.. strings.Select(static key => $"GET {key}")]),
            () => _redis.Exec([.. strings.Select(static key => $"GETDEL {key}")]),
            () => _redis.Eval("redis.pcall('LPOP', '{a}list', 5) redis.call('DEL', '{b}s')"),
        ];

        for (int i = 0; i < attempts.Length; i++)
        {
            _redis.Node = i % 3;
            string reply = attempts[i]();

            Assert.True(reply.StartsWith(OverBudget, StringComparison.Ordinal), $"attempt {i}: {reply[..Math.Min(200, reply.Length)]}");
            Assert.Equal(["8", "5", "5"], _redis.Pipeline("DBSIZE", "LLEN {a}list", "SCARD {a}set"));
        }
    }

    [Fact]
    public void All_replicas_apply_a_command_with_the_limit_of_the_smallest()
    {
        foreach (char tag in "abcdefgh")
        {
            Fill($"RPUSH {tag}", 3);
            Assert.StartsWith(OverBudget + "131072 ", _redis.Call($"LPOP {tag} 3"), StringComparison.Ordinal);

            // The replicas compare their states meanwhile.
            _redis.Settle();
            Assert.Equal("3", _redis.Call($"LLEN {tag}"));
        }
    }

    private void Fill(string command, int elements)
    {
        foreach (char letter in "vwxyz"[..elements])
        {
            _redis.Call($"{command} {letter}*60000");
        }
    }
}
