using System.Diagnostics;
using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.RedisCluster;

namespace Holdfast.EndToEnd.Standby;

/// <summary>A BullMQ producer and its workers, which run until they are disposed.</summary>
internal sealed class JobQueue : IAsyncDisposable
{
    // Half of the jobs are delayed, so each takeover finds a backlog. The second worker is blocked for as long as the test sends no line.
    private const string Script = """
        const { Queue, Worker } = require('bullmq');
        const connection = {
          host: '127.0.0.1',
          port: Number(process.argv[1]),
          retryStrategy: () => 200,
          maxRetriesPerRequest: null,
          reconnectOnError: error => error.message.includes('READONLY') && 2,
        };
        const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));
        const report = error => console.error(new Date().toISOString(), error.message);
        const options = { connection, concurrency: 4, lockDuration: 10000, stalledInterval: 3000, maxStalledCount: 100 };
        const [jobs, rare] = ['jobs', 'rare'].map(name => new Queue(name, { connection }).on('error', report));
        new Worker('jobs', () => sleep(50), options).on('error', report);
        new Worker('rare', async job => console.log('woken', job.id), { ...options, drainDelay: 3600 }).on('error', report);

        async function add(queue, jobId, delay) {
          while (!await queue.add('job', {}, { jobId, delay }).catch(report)) await sleep(200);
        }

        require('readline').createInterface({ input: process.stdin }).on('line', id => add(rare, id, 0));
        (async () => {
          for (let number = 0; ; number++) {
            const sent = Date.now();
            await add(jobs, `job-${number}`, number % 2 * 2000);
            console.log('added', `job-${number}`, sent, Date.now() + 1);
            await sleep(100);
          }
        })();
        """;

    private readonly Process _process;
    private readonly Task _reading;
    private readonly Task<string> _errors;
    private volatile string? _woken;

    public JobQueue(int port)
    {
        _process = Tool.Start("node", ["-e", Script, $"{port}"], NodeClients.Folder);
        _errors = _process.StandardError.ReadToEndAsync();
        _reading = ReadAsync();
    }

    public Ledger Added { get; } = new();

    public static async Task<bool> ExistsAsync(Site site, string job) =>
        (await site.CallAsync($"EXISTS bull:jobs:{job}")).OrThrow().Number == 1;

    /// <summary>Waits until the site has completed each job that must exist, and the blocked worker has got a new one.</summary>
    public async Task AssertCompletesAsync(Site site)
    {
        string[] missing = Added.Required();
        await Patience.UntilAsync(
            "all jobs are completed",
            async () =>
            {
                missing = [.. missing.Except((await site.CallAsync("ZRANGE bull:jobs:completed 0 -1")).Items.Select(job => job.Text!))];
                return missing.Length == 0;
            },
            () => $"missing: {string.Join(' ', missing)}");

        string id = $"rare-{Guid.NewGuid()}";
        await _process.StandardInput.WriteLineAsync(id);
        await Patience.UntilAsync("the blocked worker gets a job", () => Task.FromResult(_woken == id));
    }

    /// <summary>Ends the script, and returns the errors that BullMQ reported.</summary>
    public async Task<string> StopAsync()
    {
        _process.Kill();
        await _reading;
        return await _errors;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _process.Dispose();
    }

    private static DateTimeOffset TimeOf(string text) =>
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(text, CultureInfo.InvariantCulture));

    private async Task ReadAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            switch (line.Split(' '))
            {
                case ["added", string job, string sent, string acknowledged]:
                    Added.Add(job, TimeOf(sent), TimeOf(acknowledged));
                    break;
                case ["woken", string job]:
                    _woken = job;
                    break;
            }
        }
    }
}
