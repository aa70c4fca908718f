using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Servers;

/// <summary>The client's batches as a node carries them out.</summary>
public sealed class ServedBatchTests : IAsyncLifetime, IDisposable
{
    private static readonly WriteOptions Once = new() { ExactlyOnce = true };

    private readonly TemporaryDirectory _directory = new();
    private readonly CancellationTokenSource _stop = new();
    private Task<int> _node = Task.FromResult(0);
    private HoldfastClient? _client;

    private HoldfastClient Client => _client!;

    public Task InitializeAsync()
    {
        int port = PortRange.Default.FindFree();
        _node = ServerProgram.RunAsync(
            new ServerOptions { Port = port, RespClusterPort = 0, Data = _directory.PathOf("data"), Partitions = 16, Replicas = 1 },
            _stop.Token);
        _client = new HoldfastClient(new HoldfastClientOptions
        {
            Endpoints = [new Endpoint("127.0.0.1", port)],
            Timeout = TimeSpan.FromSeconds(60),
            RetryUnreachable = true, // The node is starting.
        });
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await Client.DisposeAsync();
        await _stop.CancelAsync();
        Assert.Equal(0, await _node);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_batch_is_one_change_and_each_operation_sees_those_before_it()
    {
        Revision name = (await Client.PutAsync("{u}name"u8.ToArray(), "Ada"u8.ToArray())).Revision;

        BatchResult done = await Client.BatchAsync(
            new Batch().Check("{u}name"u8, name)
                .Check("{u}none"u8, Revision.None)
                .Put("{u}name"u8, "Eve"u8, ifRevision: name, timeToLive: TimeSpan.FromHours(1))
                .Get("{u}name"u8)
                .Append("{u}log"u8, "abc"u8)
                .Increment("{u}count"u8, 5)
                .Delete("{u}log"u8)
                .Delete("{u}none"u8)
                .Get("{u}log"u8),
            Once);

        IReadOnlyList<BatchOperationResult> results = done.Results;
        Assert.Equal((name, true), (results[0].Revision, results[0].Found));
        Assert.Equal((Revision.None, false), (results[1].Revision, results[1].Found));
        Assert.Equal((true, false), (results[2].Found, results[2].Created));
        Assert.Equal(("Eve", results[2].Revision), (Encoding.UTF8.GetString(results[3].Value!), results[3].Revision));
        Assert.InRange(results[3].TimeToLive!.Value, TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
        Assert.Equal((true, 3L), (results[4].Created, results[4].Length));
        Assert.Equal((true, 5L), (results[5].Created, results[5].Number));
        Assert.Equal([true, false], results.Skip(6).Take(2).Select(result => result.Found));
        Assert.Equal((null, Revision.None), (results[8].Value, results[8].Revision));
        Assert.Equal(results[6].Revision, done.Revision);
        Assert.Equal("Eve"u8.ToArray(), (await Client.GetAsync("{u}name"u8.ToArray()))!.Value);
    }

    [Fact]
    public async Task Keys_of_several_partitions_change_together_and_each_result_has_its_revision()
    {
        byte[][] keys = [.. Enumerable.Range(0, 20).Select(i => Encoding.UTF8.GetBytes($"key{i}"))];
        var batch = new Batch();
        Array.ForEach(keys, key => batch.Put(key, "1"u8));
        BatchResult done = await OnceFormedAsync(() => Client.BatchAsync(batch));

        Assert.Equal(Revision.None, done.Revision);
        foreach ((byte[] key, BatchOperationResult result) in keys.Zip(done.Results))
        {
            Assert.Equal(result.Revision, (await Client.GetAsync(key))!.Revision);
        }

        HoldfastException failure = await Assert.ThrowsAsync<HoldfastException>(() => Client.BatchAsync(
            new Batch().Put(keys[0], "2"u8).Put(keys[1], "2"u8).Check(keys[2], Revision.None).Put(keys[3], "2"u8), Once));
        Assert.Equal((FaultCode.ConditionFailed, Outcome.NotApplied, 2), (failure.Code, failure.Outcome, failure.BatchIndex));
        Assert.Equal("1"u8.ToArray(), (await Client.GetAsync(keys[0]))!.Value);
    }

    /// <summary>A cluster that has just formed does not have its newest feature level yet, which the partitions need for it.</summary>
    private static async Task<T> OnceFormedAsync<T>(Func<Task<T>> call)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (true)
        {
            try
            {
                return await call();
            }
            catch (HoldfastException early) when (early.Code == FaultCode.CrossSlot)
            {
                await timer.WaitForNextTickAsync();
            }
        }
    }

    [Fact]
    public async Task When_one_operation_fails_none_is_done()
    {
        Revision name = (await Client.PutAsync("{u}name"u8.ToArray(), "Ada"u8.ToArray())).Revision;

        HoldfastException stale = await Assert.ThrowsAsync<HoldfastException>(() => Client.BatchAsync(
            new Batch().Put("{u}a"u8, "1"u8).Check("{u}name"u8, new Revision(name.Value + 1)), Once));
        Assert.Equal((FaultCode.ConditionFailed, Outcome.NotApplied, 1, name), (stale.Code, stale.Outcome, stale.BatchIndex, stale.Fault.Revision));
        HoldfastException text = await Assert.ThrowsAsync<HoldfastException>(() => Client.BatchAsync(
            new Batch().Put("{u}a"u8, "1"u8).Delete("{u}name"u8).Put("{u}name"u8, "x"u8).Increment("{u}name"u8)));
        Assert.Equal((FaultCode.NotAnInteger, 3), (text.Code, text.BatchIndex));

        Assert.Null(await Client.GetAsync("{u}a"u8.ToArray()));
        Assert.Equal(name, (await Client.GetAsync("{u}name"u8.ToArray()))!.Revision);
        Assert.Equal(1, await Client.CountAsync());
    }
}
