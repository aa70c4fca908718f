using System.Globalization;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.RedisCluster;

namespace Holdfast.EndToEnd.Libraries;

/// <summary>Libraries of Node.js, unmodified, with a client at a node and one at a proxy.</summary>
[Collection(SteadyCluster.Name)]
[Trait("Tier", "Extended")]
public sealed class NodeLibraryTests(SteadyCluster steady)
{
    [FactNeedingNodeClients]
    public async Task Ioredis_with_each_type()
    {
        await AssertAsync("""
            const Redis = require('ioredis');
            const [here, there] = ports.map(port => new Redis(port));
            const listener = new Redis(ports[1]);
            const message = new Promise(resolve => listener.on('message', (channel, text) => resolve([channel, text])));
            await listener.subscribe('io/news');
            const waiting = there.duplicate().blpop('io/jobs', 0);
            const answers = {
              text: [await here.set('io/text', 'a', 'EX', 100, 'NX'), await there.get('io/text'), await there.ttl('io/text') > 0],
              list: [await here.rpush('io/list', 'a', 'b', 'c'), await there.lrange('io/list', 0, -1), await there.lmove('io/list', 'io/list', 'LEFT', 'RIGHT')],
              hash: [await here.hset('io/hash', { name: 'Ada', born: 1815 }), await there.hincrby('io/hash', 'born', 1), await there.hgetall('io/hash')],
              set: [await here.sadd('io/set', 'a', 'b'), (await there.smembers('io/set')).sort(), await there.sismember('io/set', 'c')],
              scores: [await here.zadd('io/scores', 2, 'two', 1, 'one'), await there.zrange('io/scores', 0, -1, 'WITHSCORES')],
              pipeline: await here.pipeline().lpush('io/list', 'z').llen('io/list').hget('io/list', 'a').exec().then(told),
              transaction: await there.multi().incr('io/count').sadd('io/set', 'c').zpopmin('io/scores').exec().then(told),
              published: await here.publish('io/news', 'hello'),
              heard: await message,
              pushed: await here.rpush('io/jobs', 'one') > 0,
              waited: await waiting,
              scanned: await scan(here.scanStream({ match: 'io/*' })),
            };
            answers.deleted = await here.del(answers.scanned);
            return answers;

            function told(replies) { return replies.map(([error, reply]) => error?.message.split(' ')[0] ?? reply); }
            async function scan(stream) { const keys = []; for await (const some of stream) keys.push(...some); return [...new Set(keys)].sort(); }
            """,
            """
            {
              "text": ["OK", "a", true],
              "list": [3, ["a", "b", "c"], "a"],
              "hash": [2, 1816, {"name": "Ada", "born": "1816"}],
              "set": [2, ["a", "b"], 0],
              "scores": [2, ["one", "1", "two", "2"]],
              "pipeline": [4, 4, "WRONGTYPE"],
              "transaction": [1, 1, ["one", "1"]],
              "published": 1,
              "heard": ["io/news", "hello"],
              "pushed": true,
              "waited": ["io/jobs", "one"],
              "scanned": ["io/count", "io/hash", "io/list", "io/scores", "io/set", "io/text"],
              "deleted": 6
            }
            """);
    }

    [FactNeedingNodeClients]
    public async Task Connect_redis_keeps_the_sessions_of_all_hosts()
    {
        await AssertAsync("""
            const http = require('http');
            const session = require('express-session');
            const { RedisStore } = await import('connect-redis');
            const stores = [];
            const hosts = await Promise.all(ports.map(async port => {
              const client = require('redis').createClient({ url: `redis://localhost:${port}` });
              await client.connect();
              const store = new RedisStore({ client, prefix: 'connect/' });
              stores.push(store);
              const sessions = session({ store, secret: 'a secret', resave: false, saveUninitialized: false });
              const host = http.createServer((request, response) => sessions(request, response, () => {
                if (request.url === '/leave') return request.session.destroy(() => response.end('bye'));
                request.session.visits = (request.session.visits ?? 0) + 1;
                response.end(String(request.session.visits));
              }));
              await new Promise(resolve => host.listen(0, '127.0.0.1', resolve));
              return `http://127.0.0.1:${host.address().port}`;
            }));

            let cookie = '';
            async function visit(host, path = '/') {
              const response = await fetch(hosts[host] + path, { headers: { cookie } });
              cookie = response.headers.get('set-cookie')?.split(';')[0] ?? cookie;
              return response.text();
            }
            const call = (store, name) => new Promise((resolve, reject) => store[name]((error, result) => error ? reject(error) : resolve(result)));
            const visits = [await visit(0), await visit(1), await visit(0)];
            return { visits, sessions: await call(stores[1], 'length'), left: await visit(1, '/leave'), anew: await visit(0), cleared: await call(stores[0], 'clear') ?? null };
            """,
            """{"visits": ["1", "2", "3"], "sessions": 1, "left": "bye", "anew": "1", "cleared": null}""");
    }

    [FactNeedingNodeClients]
    public async Task Redlock_gives_a_lock_to_one_at_a_time()
    {
        await AssertAsync("""
            const Redis = require('ioredis');
            const Redlock = require('redlock');
            const [here, there] = ports.map(port => new Redlock([new Redis(port)], { retryCount: 0 }));
            const taken = await here.lock('redlock', 60_000);
            const meanwhile = await there.lock('redlock', 60_000).catch(refused);
            await taken.extend(600_000);
            const extended = await new Redis(ports[1]).pttl('redlock') > 60_000;
            await taken.unlock();
            const next = await there.lock('redlock', 60_000);
            const late = [await taken.extend(60_000).catch(refused), await taken.unlock().catch(refused)];
            await next.unlock();
            return { meanwhile, extended, late, left: await new Redis(ports[0]).exists('redlock') };

            function refused(error) { return error.name; }
            """,
            """{"meanwhile": "LockError", "extended": true, "late": ["LockError", "LockError"], "left": 0}""");
    }

    [FactNeedingNodeClients]
    public async Task Rate_limiter_flexible_counts_what_all_hosts_let_in()
    {
        await AssertAsync("""
            const Redis = require('ioredis');
            const { RateLimiterRedis } = require('rate-limiter-flexible');
            const [here, there] = ports.map(port => new RateLimiterRedis({ storeClient: new Redis(port), points: 3, duration: 600, keyPrefix: 'limit' }));
            const left = [];
            for (const limiter of [here, there, here, there]) {
              left.push(await limiter.consume('ada').then(state => state.remainingPoints, state => state.msBeforeNext > 0 ? 'wait' : state.message));
            }
            return { left, other: (await there.consume('eve')).remainingPoints, forgotten: await here.delete('ada'), anew: (await there.consume('ada', 2)).remainingPoints };
            """,
            """{"left": [2, 1, 0, "wait"], "other": 2, "forgotten": true, "anew": 1}""");
    }

    [FactNeedingNodeClients]
    public async Task Bull_does_jobs_at_once_later_and_again()
    {
        await AssertAsync("""
            const Bull = require('bull');
            const [asking, working] = ports.map(port => new Bull('mails', { redis: { port } }));
            const attempts = [];
            working.process(async job => {
              attempts.push(job.data);
              if (job.data === 'again' && job.attemptsMade === 0) throw new Error('not yet');
              return `${job.data}: done`;
            });
            const jobs = await asking.addBulk([{ data: 'at once' }, { data: 'later', opts: { delay: 100 } }, { data: 'again', opts: { attempts: 2 } }]);
            const results = await Promise.all(jobs.map(job => job.finished()));
            const { completed, active, waiting, delayed } = await asking.getJobCounts();
            await asking.obliterate({ force: true });
            return { results, attempts: attempts.sort(), completed, left: active + waiting + delayed };
            """,
            """
            {
              "results": ["at once: done", "later: done", "again: done"],
              "attempts": ["again", "again", "at once", "later"],
              "completed": 3,
              "left": 0
            }
            """);
    }

    [FactNeedingNodeClients]
    public async Task BullMQ_does_what_its_first_page_shows()
    {
        await AssertAsync("""
            const { Queue, Worker, QueueEvents, FlowProducer } = require('bullmq');
            const [here, there] = ports.map(port => ({ connection: { port } }));
            const queue = new Queue('Paint', here);
            const events = new QueueEvents('Paint', there);
            await events.waitUntilReady();
            const painted = [];
            const paint = async job => {
              if (job.data.color === 'none') throw new Error('no such color');
              painted.push(job.data.color);
              return Object.values(await job.getChildrenValues()).concat(job.data.color).join('+');
            };
            new Worker('Paint', paint, there);
            new Worker('Prime', paint, here);

            const ended = async job => (await job).waitUntilFinished(events).catch(error => error.message);
            const cars = [await ended(queue.add('cars', { color: 'blue' })), await ended(queue.add('cars', { color: 'none' })), await ended(queue.add('cars', { color: 'red' }, { delay: 100 }))];
            const children = [{ name: 'primer', queueName: 'Prime', data: { color: 'grey' } }];
            const flow = await ended((await new FlowProducer(here).add({ name: 'coat', queueName: 'Paint', data: { color: 'green' }, children })).job);
            const { completed, failed } = await queue.getJobCounts();
            await Promise.all([queue, new Queue('Prime', here)].map(each => each.obliterate({ force: true })));
            return { cars, flow, painted, completed, failed };
            """,
            """{"cars": ["blue", "no such color", "red"], "flow": "grey+green", "painted": ["blue", "red", "grey", "green"], "completed": 3, "failed": 1}""");
    }

    private async Task AssertAsync(string body, string expected)
    {
        string ports = string.Create(CultureInfo.InvariantCulture, $"[{steady.Nodes.PortOf(0)}, {steady.ProxyPort}]");
        string script = $"(async ports => {{\n{body}\n}})({ports}).then(answers => {{ console.log(JSON.stringify(answers)); process.exit(0); }})";
        Ended ended = (await Tool.RunAsync("node", ["-e", script], folder: NodeClients.Folder)).Succeeded();
        Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), JsonNode.Parse(ended.Out)!.ToJsonString());
    }
}
