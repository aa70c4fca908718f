using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Whatever else keeps writing its keys, a request wins after a few conflicts.</summary>
public sealed class FairnessTests : IDisposable
{
    private const int MaxRuns = 8;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4, options => options with { MaxFetchCost = 300 });
    private readonly TestProxy _proxy;
    private readonly CommandClient _client;
    private readonly List<Func<bool>> _inFlight = [];
    private int _started;

    public FairnessTests()
    {
        _proxy = _cluster.StartProxy("proxy:1", join: 0, options => options with { MaxFetchCost = 300 });
        _client = new CommandClient(_cluster);
        _cluster.Until(() => _proxy.WaitingFor is null);
        _cluster.Steps(1_100);
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(">{a}")]
    [InlineData(">{b}")]
    [InlineData(">{a} >{b} >{c}")]
    [InlineData("?{a} ?{b} >{d}")]
    public void A_stream_of_transactions_does_not_starve_a_script_wherever_it_runs(string text)
    {
        Func<bool> Transact(int client) => Transaction(client, "Append {a} x", "Append {b} x");

        for (int place = 0; place < 4; place++)
        {
            var loader = new CountingLoader();
            RunBeside(Transact, () => Script(place, text, loader));
            Assert.InRange(loader.Runs, 1, MaxRuns);
        }

        Assert.Equal(_started + (text.Contains(">{a}", StringComparison.Ordinal) ? 4 : 0), LengthOf("{a}"));
    }

    [Theory]
    [InlineData("Append new{0} x")]
    [InlineData("Append {{a}}{0} x", "Append new{0} x", "Append newer{0} x")]
    public void Clients_that_keep_creating_keys_do_not_starve_a_script_that_lists_them(params string[] commands)
    {
        Func<bool> Create(int client) =>
            Transaction(client, [.. commands.Select(command => string.Format(CultureInfo.InvariantCulture, command, client))]);

        for (int place = 0; place < 4; place++)
        {
            var loader = new CountingLoader();
            RunBeside(Create, () => Script(place, "*new >{b}", loader));
            Assert.InRange(loader.Runs, 1, MaxRuns);
        }

        Assert.Equal(4, LengthOf("{b}"));
    }

    [Fact]
    public void A_stream_of_transactions_does_not_starve_a_script_on_a_large_remote_key()
    {
        _client.Run($"Append {{a}} {new string('x', 1_000)}");

        RunBeside(client => Transaction(client, "Append {a} x", "Append {b} x"), () => Script(place: 3, ">{a}", new CountingLoader()));

        Assert.Equal(1_000 + _started + 1, LengthOf("{a}"));
    }

    [Theory]
    [InlineData("SInterStore {c}out {a}hot {b}hot")]
    [InlineData("SUnion {a}hot {b}hot")]
    public void A_stream_of_transactions_does_not_starve_a_command_across_partitions(string command)
    {
        for (int node = 0; node < 3; node++)
        {
            RunBeside(
                client => Transaction(client, $"SAdd {{a}}hot {_started}", $"SAdd {{b}}hot {_started}"), () => Transaction(node, command));
        }
    }

    [Fact]
    public void Scripts_that_run_on_different_nodes_starve_neither_each_other_nor_other_writes()
    {
        Func<bool> Contend(int client) => Script(client % 4, ">{a} >{b}", new CountingLoader());

        RunBeside(Contend, () => Script(place: 3, ">{a}", new CountingLoader()));
        RunBeside(Contend, () => Transaction(client: 1, "Append {a} x", "Append {b} x"));
        RunBeside(Contend, () => Transaction(client: 2, "Append {a} x"));

        Assert.Equal(_started + 3, LengthOf("{a}"));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Scripts_on_many_keys_take_turns_at_a_shared_counter_with_about_two_attempts_each()
    {
        const int Scripts = 12;
        string text = string.Join(' ', Enumerable.Range(0, 1_000).Select(static key => $"?key{key}")) + " >{a} >{b}";
        _cluster.Network.DelayMs = static (_, _) => 5;
        var loader = new CountingLoader();
        _cluster.Network.Sent.Clear();
        _cluster.Until(Script(place: 3, text, loader));
        long aloneBytes = _cluster.Network.Sent.Sum(static frame => (long)frame.Length);

        // Scripts at the same place would share a round.
        List<TestProxy> proxies = [.. Enumerable.Range(2, Scripts).Select(port => _cluster.StartProxy($"proxy:{port}", join: 0))];
        _cluster.Until(() => proxies.TrueForAll(static proxy => proxy.WaitingFor is null));
        _cluster.Network.Sent.Clear();
        List<Func<bool>> scripts = proxies.ConvertAll(proxy => Script(proxy.Engine, text, loader));
        _cluster.Until(() => scripts.TrueForAll(static hasEnded => hasEnded()));

        Assert.Equal(Scripts + 1, LengthOf("{a}"));
        Assert.InRange(_cluster.Network.Sent.Sum(static frame => (long)frame.Length), aloneBytes, Scripts * aloneBytes * 5 / 2);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_key_with_a_short_lifetime_hardly_slows_contending_scripts()
    {
        List<TestProxy> proxies = [.. Enumerable.Range(2, 12).Select(port => _cluster.StartProxy($"proxy:{port}", join: 0))];
        _cluster.Until(() => proxies.TrueForAll(static proxy => proxy.WaitingFor is null));
        _cluster.Network.DelayMs = static (_, _) => 1;

        long Run(string key, long lifetimeMs)
        {
            var put = new Request { Id = 1, Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(key), Value = "0"u8 };
            byte[] renewal = Fakes.Requests.Encode(put with { Expiry = Expiry.After(lifetimeMs) });
            IRequestSession renewer = _cluster[0].Engine.Open(new RecordingSink());
            long startMs = _cluster.NowMs;
            for (int wave = 0; wave < 5; wave++)
            {
                renewer.Submit(renewal);
                _cluster.Steps(10);
                List<Func<bool>> scripts = proxies.ConvertAll(proxy => Script(proxy.Engine, $"?{key} >{{a}} >{{b}}", new CountingLoader()));
                _cluster.Until(() => scripts.TrueForAll(static hasEnded => hasEnded()));
            }

            return _cluster.NowMs - startMs;
        }

        long lastingMs = Run("lasting", lifetimeMs: 600_000);

        Assert.InRange(Run("brief", lifetimeMs: 40), 0, lastingMs * 3 / 2);
    }

    /// <summary>Keeps twelve clients busy until one more request has succeeded. All their requests must succeed too.</summary>
    private void RunBeside(Func<int, Func<bool>> beginBusy, Func<Func<bool>> begin)
    {
        const int Clients = 12;
        Func<bool>? isDone = null;
        int steps = 0;
        _cluster.Until(() =>
        {
            _inFlight.RemoveAll(static hasEnded => hasEnded());
            if (_inFlight.Count < Clients)
            {
                _inFlight.Add(beginBusy(_started++));
            }

            isDone ??= ++steps == 50 ? begin() : null;
            return isDone?.Invoke() == true;
        });
        _cluster.Until(() => _inFlight.TrueForAll(static hasEnded => hasEnded()));
    }

    private Func<bool> Transaction(int client, params string[] commands)
    {
        BatchSink sink = _client.Begin((uint)client % 3, token: "", commands);
        return () => sink.Reply is not null && CommandClient.Results(sink).Length == commands.Length;
    }

    /// <summary>The script declares no key, so it runs at this node, or at the proxy for place 3.</summary>
    private Func<bool> Script(int place, string text, CountingLoader loader) =>
        Script(place == 3 ? _proxy.Engine : _cluster[(uint)place].Engine, text, loader);

    private static Func<bool> Script(IEngine engine, string text, CountingLoader loader)
    {
        var sink = new RecordingSink();
        Assert.True(engine.Open(sink).TryRun(1, CountingScript.Parse(loader, [text]), [], timeoutMs: 0));
        return () =>
        {
            Assert.All(sink.Replies, reply => Assert.True(reply.IsDone, reply.Payload));
            return sink.Replies.Count > 0;
        };
    }

    private long LengthOf(string key)
    {
        var sink = new RecordingSink();
        var measure = new Request { Id = 1, Operation = Operation.Measure, Key = Encoding.UTF8.GetBytes(key) };
        _cluster[0].Engine.Open(sink).Submit(Fakes.Requests.Encode(measure));
        _cluster.Until(() => sink.Replies.Count > 0);
        return sink.Replies[0].Number;
    }
}
