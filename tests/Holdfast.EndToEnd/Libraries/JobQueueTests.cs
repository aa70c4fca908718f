using System.Diagnostics;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.RedisCluster;
using Holdfast.EndToEnd.Tools;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Libraries;

/// <summary>
/// Queues on streams, unmodified, while the other nodes are killed. Each script adds and does jobs all the time. It answers a line once more jobs are done, and at the end
/// of its input says how often each job was.
/// </summary>
[Trait("Tier", "Extended")]
public sealed class JobQueueTests(ITestOutputHelper output)
{
    private const string OfNode = """
        const { Queue, Worker } = require('bullmq');
        const Redis = require('ioredis');
        const port = Number(process.argv[1]);
        const until = async condition => { while (!condition()) await new Promise(resolve => setTimeout(resolve, 10)); };
        const queues = [];
        let isOver = false;

        function feed(add) {
          const queue = { added: 0, done: [] };
          queue.fed = (async () => {
            while (!isOver) {
              await add(queue.added++);
              await until(() => queue.added - queue.done.length < 4);
            }
          })();
          queues.push(queue);
          return queue.done;
        }

        (async () => {
          const bull = new Queue('jobs', { connection: { port } });
          const ofBull = feed(number => bull.add('job', number));
          new Worker('jobs', async job => ofBull.push(job.data), { connection: { port }, concurrency: 2 });

          // So many that each node leads some.
          const streams = Array.from({ length: 8 }, (_, i) => `stream-${i}`);
          const redis = new Redis(port);
          for (const stream of streams) await redis.xgroup('CREATE', stream, 'workers', '$', 'MKSTREAM');
          const ofGroup = feed(number => redis.xadd(streams[number % streams.length], '*', 'number', number));
          ['ada', 'eve'].forEach(async consumer => {
            for (const reader = new Redis(port); ;) {
              for (const [stream, entries] of await reader.xreadgroup('GROUP', 'workers', consumer, 'BLOCK', 0, 'STREAMS', ...streams, ...streams.map(() => '>'))) {
                await reader.xack(stream, 'workers', ...entries.map(([id]) => id));
                ofGroup.push(...entries.map(([, fields]) => Number(fields[1])));
              }
            }
          });

          for await (const _ of require('readline').createInterface({ input: process.stdin })) {
            const goals = queues.map(queue => queue.done.length + 10);
            await until(() => queues.every((queue, i) => queue.done.length >= goals[i]));
            console.log('more are done');
          }
          isOver = true;
          await Promise.all(queues.map(queue => queue.fed));
          await until(() => queues.every(queue => new Set(queue.done).size === queue.added));
          console.log(queues.every(queue => queue.done.length === queue.added) ? 'each once' : JSON.stringify(queues));
          process.exit(0);
        })();
        """;

    // The first job is the one of RQ's first page; its result stands in a stream.
    private const string OfPython = """
        import select, sys
        from redis import Redis
        from rq import Queue, SimpleWorker, Worker

        queue = Queue(connection=Redis(port=int(sys.argv[1])))
        job = queue.enqueue('builtins.len', 'five words are in here'.split())
        Worker([queue], connection=queue.connection).work(burst=True, logging_level='ERROR')
        assert job.return_value() == 5 and job.latest_result().return_value == 5

        jobs = []
        def do_one():
            jobs.append(queue.enqueue('builtins.abs', -len(jobs)))
            SimpleWorker([queue], connection=queue.connection).work(burst=True, logging_level='ERROR')

        while True:
            do_one()
            if select.select([sys.stdin], [], [], 0)[0]:
                if not sys.stdin.readline():
                    break
                do_one()
                print('more are done', flush=True)

        results = [[result.return_value for result in job.results()] for job in jobs]
        print('each once' if results == [[number] for number in range(len(jobs))] else results)
        """;

    [FactNeedingJobQueues]
    public async Task BullMQ_RQ_and_a_consumer_group_do_each_job_once_through_kills_of_nodes()
    {
        await using Cluster cluster = await Cluster.StartDefaultAsync(output);
        await cluster.SettledAsync();
        using Process node = Tool.Start("node", ["-e", OfNode, $"{cluster.PortOf(0)}"], NodeClients.Folder);
        using Process python = Tool.Start(RedisPy.Python, ["-c", OfPython, $"{cluster.PortOf(0)}"]);
        Process[] scripts = [node, python];
        Task<string>[] errors = [.. scripts.Select(script => script.StandardError.ReadToEndAsync())];
        try
        {
            await MoreAreDoneAsync();
            await cluster[1].KillAsync();
            await MoreAreDoneAsync();
            cluster.Start(1);
            await cluster.ReadyAsync(1);
            await cluster[2].KillAsync();
            await MoreAreDoneAsync();
            Array.ForEach(scripts, script => script.StandardInput.Close());
            await AllSayAsync("each once");
        }
        finally
        {
            Array.ForEach(scripts, script => script.Kill(entireProcessTree: true));
        }

        async Task MoreAreDoneAsync()
        {
            await Task.WhenAll(scripts.Select(script => script.StandardInput.WriteLineAsync()));
            await AllSayAsync("more are done");
        }

        async Task AllSayAsync(string expected)
        {
            foreach ((Process script, Task<string> error) in scripts.Zip(errors))
            {
                string line = await script.StandardOutput.ReadLineAsync().WaitAsync(Patience.Bound) ?? await error;
                Assert.True(line == expected, line);
            }
        }
    }

    private sealed class FactNeedingJobQueuesAttribute : FactAttribute
    {
        public FactNeedingJobQueuesAttribute() =>
            Skip = NodeScript.Problem ?? (RedisPy.CanImport("rq") ? null : "not installed: python3-rq");
    }
}
