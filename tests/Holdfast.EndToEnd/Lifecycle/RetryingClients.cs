using System.Diagnostics;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.RedisCluster;
using Holdfast.EndToEnd.Tools;
using StackExchange.Redis;
using StackExchange.Redis.Availability;

namespace Holdfast.EndToEnd.Lifecycle;

internal sealed class FactNeedingRetryingClientsAttribute : FactAttribute
{
    public FactNeedingRetryingClientsAttribute() =>
        Skip = RetryingClients.RedisPyFiles is null ? "not installed: redis-py 6 (REDIS_PY6_FILES)" : NodeScript.Problem;
}

/// <summary>
/// Applications that rely on the retries of their Redis library, and fail at the first error. Each node has its own clients, which wait
/// for it while it is down. A counter has one writer, which checks that the replies count up without a gap or a repeat. When told to stop,
/// an application returns a line with the key and the last reply of each counter.
/// </summary>
internal static class RetryingClients
{
    public static readonly string? RedisPyFiles = Environment.GetEnvironmentVariable("REDIS_PY6_FILES");

    private const string RedisPyScript = """
        import os, sys, threading, time, traceback
        sys.path.insert(0, sys.argv[1])
        import redis
        from redis.backoff import ConstantBackoff
        from redis.retry import Retry

        stop, totals = threading.Event(), []

        def count(key, step):
            total = 0
            while not stop.is_set():
                for reply in step(key):
                    total += 1
                    assert reply == total, f'{key}: {reply} instead of {total}'
                time.sleep(0.01)
            totals.append(f'{key} {total}')

        def workers(port):
            r = redis.Redis('127.0.0.1', port, retry=Retry(ConstantBackoff(0.1), 600), retry_on_error=[OSError])

            def pipeline(key, transaction):
                pipe = r.pipeline(transaction)
                for _ in range(10):
                    pipe.incr(key)
                return pipe.execute()

            # Nothing is ever pushed, so most stops find this pipeline blocked.
            def blocked(key):
                return r.pipeline(False).incr(key).blpop(f'{key}/jobs', 0.3).execute()[:1]

            steps = {
                'blocked': blocked,
                'single': lambda key: [r.incr(key)],
                'pipeline': lambda key: pipeline(key, False),
                'multi': lambda key: pipeline(key, True),
            }
            return [threading.Thread(target=count, args=(f'py/{port}/{kind}', step)) for kind, step in steps.items()]

        def fail(failure):
            traceback.print_exception(failure.exc_value)
            os._exit(1)

        threading.excepthook = fail
        threads = [thread for port in sys.argv[2:] for thread in workers(int(port))]
        for thread in threads:
            thread.start()
        sys.stdin.read()
        stop.set()
        for thread in threads:
            thread.join()
        print('\n'.join(totals))
        """;

    private const string IoredisScript = """
        const Redis = require('ioredis');
        const assert = require('assert');
        let stop = false;
        process.stdin.on('end', () => stop = true).resume();

        async function count(key, step) {
          let total = 0;
          while (!stop) {
            for (const reply of await step(key, total)) assert.strictEqual(reply, ++total, `${key}: ${reply} instead of ${total}`);
            await new Promise(resolve => setTimeout(resolve, 10));
          }
          console.log(`${key} ${total}`);
        }

        async function exec(pipeline, key) {
          for (let i = 0; i < 10; i++) pipeline.incr(key);
          return (await pipeline.exec()).map(([error, reply]) => error ?? reply);
        }

        function workers(port) {
          const options = { port, host: '127.0.0.1', maxRetriesPerRequest: null, retryStrategy: () => 100 };
          const connect = () => new Redis(options).on('error', () => {});
          const [redis, consumer] = [connect(), connect()];
          return Object.entries({
            single: async key => [await redis.incr(key)],
            pipeline: key => exec(redis.pipeline(), key),
            multi: key => exec(redis.multi(), key),
            queue: async (key, total) => {
              const popped = consumer.blpop(`${key}/jobs`, 0);
              const reply = await redis.incr(key);
              assert.strictEqual(await redis.rpush(`${key}/jobs`, total), 1);
              assert.strictEqual((await popped)[1], `${total}`);
              return [reply];
            },
          }).map(([kind, step]) => count(`io/${port}/${kind}`, step));
        }

        Promise.all(process.argv.slice(1).map(Number).flatMap(workers)).then(() => process.exit(0));
        """;

    private static readonly string[] Kinds = ["single", "pipeline", "multi"];

    /// <summary>The counters that are written through a port.</summary>
    public static string[] KeysOf(int port) =>
    [
        .. Kinds.SelectMany(kind => (string[])[$"py/{port}/{kind}", $"io/{port}/{kind}", $"se/{port}/{kind}"]),
        $"py/{port}/blocked",
        $"io/{port}/queue",
    ];

    public static Task<string[]> RunRedisPyAsync(int[] ports, CancellationToken stop) =>
        RunAsync(RedisPy.Python, ["-c", RedisPyScript, RedisPyFiles!, .. ports.Select(port => $"{port}")], folder: null, stop);

    public static Task<string[]> RunIoredisAsync(int[] ports, CancellationToken stop) =>
        RunAsync("node", ["-e", IoredisScript, .. ports.Select(port => $"{port}")], NodeClients.Folder, stop);

    public static async Task<string[]> RunStackExchangeAsync(int[] ports, CancellationToken stop) =>
        [.. (await Task.WhenAll(ports.Select(port => RunStackExchangeAsync(port, stop)))).SelectMany(lines => lines)];

    private static async Task<string[]> RunStackExchangeAsync(int port, CancellationToken stop)
    {
        var options = ConfigurationOptions.Parse($"127.0.0.1:{port},asyncTimeout=60000,syncTimeout=60000");
        options.ReconnectRetryPolicy = new LinearRetry(100);
        await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync(options);
        IDatabaseAsync redis = connection.GetDatabase().WithRetry(new RetryPolicy.Builder
        {
            MaxAttempts = 600,
            RetryDelay = TimeSpan.FromMilliseconds(100),
            MaxCommandRetryCategory = CommandFlags.CommandRetryWriteAccumulating,
        });
        return await Task.WhenAll(
            CountAsync($"se/{port}/single", async key => [await redis.StringIncrementAsync(key)], stop),
            CountAsync($"se/{port}/pipeline", key => IncrementAsync(redis, key), stop),
            CountAsync($"se/{port}/multi", TransactAsync, stop));

        static Task<long[]> IncrementAsync(IDatabaseAsync target, string key) =>
            Task.WhenAll(Enumerable.Range(0, 10).Select(_ => target.StringIncrementAsync(key)));

        async Task<long[]> TransactAsync(string key)
        {
            ITransactionAsync transaction = redis.CreateTransaction();
            Task<long[]> replies = IncrementAsync(transaction, key);
            Assert.True(await transaction.ExecuteAsync());
            return await replies;
        }
    }

    private static async Task<string> CountAsync(string key, Func<string, Task<long[]>> step, CancellationToken stop)
    {
        long total = 0;
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!stop.IsCancellationRequested)
        {
            // Each command is retried separately, so those of a pipeline may change their order.
            foreach (long reply in (await step(key)).Order())
            {
                Assert.Equal((key, ++total), (key, reply));
            }

            await pace.WaitForNextTickAsync(CancellationToken.None);
        }

        return $"{key} {total}";
    }

    private static async Task<string[]> RunAsync(string program, string[] arguments, string? folder, CancellationToken stop)
    {
        using Process process = Tool.Start(program, arguments, folder);
        Task<string> output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        Task<string> error = process.StandardError.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        process.StandardInput.Close();
        return (await Tool.EndOfAsync(process, output, error)).Succeeded().Lines;
    }
}
