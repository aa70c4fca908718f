using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Verify;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>Creates the clients of the consistency scenario, spread over protocols and nodes.</summary>
/// <param name="host">The surrounding program.</param>
/// <param name="options">How the cluster is reached.</param>
/// <param name="names">The keys.</param>
/// <param name="stats">Where their operations count.</param>
/// <param name="random">The source of randomness.</param>
/// <param name="readsStale">Whether reads may be stale, which the checks must find.</param>
internal sealed class ClientPool(
    VerifyHost host, HoldfastClientOptions options, KeyNames names, OperationStats stats, SeededRandom random, bool readsStale)
{
    /// <summary>How many clients do what users do.</summary>
    public const int Workers = 8;

    /// <summary>Readers retry while a node is paused, and so receive its first replies when it resumes.</summary>
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// Clients that fail over to other nodes, and one reader for each node that stays with it: a node that was partitioned or paused must
    /// not return stale data. These readers are expected to fail during faults, so the statistics leave them out.
    /// </summary>
    public IEnumerable<ITestClient> Create() =>
    [
        .. Enumerable.Range(0, Workers).Select(Worker),
        .. options.Endpoints.Select(Reader),
        .. Enumerable.Range(0, Pipeliners).Select(Pipeliner),
    ];

    /// <summary>How many further clients send pipelines.</summary>
    public int Pipeliners => CanUseRedis ? 4 : 0;

    // The Redis protocol logs in by name.
    private bool CanUseRedis => options is not { Secret: not null, User: null };

    private PipelineClient Pipeliner(int number) => new(number, new PipelineStore(options.StartingAt(number), names), random.Fork());

    private TestClient Worker(int number)
    {
        HoldfastClientOptions own = options.StartingAt(number);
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
        return new TestClient(number, kind, store, stats, random.Fork());
    }

    private TestClient Reader(Endpoint node, int number)
    {
        HoldfastClientOptions own =
            options with { Endpoints = [node], Timeout = ShortTimeout, AttemptTimeout = ShortTimeout, ConnectTimeout = ShortTimeout };
        return new TestClient(Workers + number, ClientKind.Reader, new ClientStore(host.Connect(own), names), stats: null, random.Fork());
    }
}
