using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Verify;

namespace Holdfast.Cli.Verify.Clients;

/// <summary>All clients of a trial.</summary>
/// <param name="host">The outside.</param>
/// <param name="options">How the cluster is reached.</param>
/// <param name="names">The keys.</param>
/// <param name="tally">Where their operations count.</param>
/// <param name="random">What is drawn from.</param>
/// <param name="readsStale">Whether reads may be stale, which the checks must find.</param>
internal sealed class Crowd(CliHost host, HoldfastClientOptions options, KeyNames names, Tally tally, SeededRandom random, bool readsStale)
{
    /// <summary>How many clients do what users do.</summary>
    public const int Workers = 8;

    /// <summary>Who gives up so soon asks again while a node stands still, and so hears what it says first when it goes on.</summary>
    private static readonly TimeSpan Impatience = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Clients that go to other nodes when theirs fails, and for each node one that stays with it and reads, whatever happens: a node that was cut off or stood still
    /// must not tell it what was true before. That these get no answers is no wonder, and doesn't count.
    /// </summary>
    public IEnumerable<ITestClient> Make() =>
    [
        .. Enumerable.Range(0, Workers).Select(Worker),
        .. options.Endpoints.Select(Reader),
        .. Enumerable.Range(0, Pipeliners).Select(Pipeliner),
    ];

    /// <summary>How many further clients send pipelines.</summary>
    public int Pipeliners => CanUseRedis ? 4 : 0;

    // The Redis protocol logs in by name.
    private bool CanUseRedis => options is not { Secret: not null, User: null };

    private HoldfastClientOptions OptionsOf(int number)
    {
        int first = number % options.Endpoints.Count;
        return options with { Endpoints = [.. options.Endpoints.Skip(first), .. options.Endpoints.Take(first)] };
    }

    private PipelineClient Pipeliner(int number) => new(number, new PipelineStore(OptionsOf(number), names), random.Fork());

    private TestClient Worker(int number)
    {
        HoldfastClientOptions own = OptionsOf(number);
        ClientKind kind = (number % 4) switch
        {
            2 when CanUseRedis => ClientKind.Redis,
            3 => ClientKind.Collections,
            _ => ClientKind.Strings,
        };
        IStore store = kind switch
        {
            ClientKind.Redis => new RespStore(own, names),
            ClientKind.Collections => new NativeStore(own, names),
            _ => new ClientStore(host.Connect(own), names, readsStale),
        };
        return new TestClient(number, kind, store, tally, random.Fork());
    }

    private TestClient Reader(Endpoint node, int number)
    {
        HoldfastClientOptions own = options with { Endpoints = [node], Timeout = Impatience, AttemptTimeout = Impatience, ConnectTimeout = Impatience };
        return new TestClient(Workers + number, ClientKind.Reader, new ClientStore(host.Connect(own), names), tally: null, random.Fork());
    }
}
