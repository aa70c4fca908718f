using System.Collections.Concurrent;
using Holdfast.Net.Tests.Support;
using Holdfast.Net.Tls;

namespace Holdfast.Net.Tests.Tls;

public sealed class HandshakeWorkersTests
{
    [Fact]
    public void Steps_run_in_order_those_of_other_nodes_first_and_no_more_at_once_than_allowed()
    {
        var workers = new HandshakeWorkers(1);
        using var begun = new ManualResetEventSlim();
        using var go = new ManualResetEventSlim();
        var done = new ConcurrentQueue<int>();
        workers.Add(new Step(() =>
        {
            begun.Set();
            go.Wait(Eventually.Patience);
        }), isUrgent: false);
        Eventually.Set(begun, "the first step begins");
        for (int i = 0; i < 3; i++)
        {
            int number = i;
            workers.Add(new Step(() => done.Enqueue(number)), isUrgent: false);
            workers.Add(new Step(() => done.Enqueue(10 + number)), isUrgent: true);
        }

        Assert.Empty(done);
        go.Set();
        Eventually.True(() => done.Count == 6, "all steps run");
        Assert.Equal([10, 11, 12, 0, 1, 2], done);
    }

    [Fact]
    public async Task No_step_is_forgotten_however_they_come()
    {
        var workers = new HandshakeWorkers(2);
        int done = 0;
        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() =>
        {
            for (int i = 0; i < 20_000; i++)
            {
                workers.Add(new Step(() => Interlocked.Increment(ref done)), isUrgent: (i & 1) == 0);
            }
        })));
        Eventually.True(() => Volatile.Read(ref done) == 160_000, "all steps run");
    }

    private sealed class Step(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
