using System.Diagnostics;
using System.Globalization;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.RedisCluster;

/// <summary>A test that needs the Redis clients of Node.js; skipped where Node.js is not installed.</summary>
internal sealed class FactNeedingNodeClientsAttribute : FactAttribute
{
    public FactNeedingNodeClientsAttribute() => Skip = NodeScript.Problem;
}

/// <summary>
/// Unmodified Redis clients in their cluster mode, installed beside the tests. A script writes all keys, waits for a line, and
/// writes them again, each until it is done.
/// </summary>
internal static class NodeClients
{
    private const string Versions =
        "ioredis@6.2.0 redis@6.4.0 connect-redis@11.0.0 express-session@1.19.0 redlock@4.2.0 rate-limiter-flexible@11.10.0 "
        + "bull@4.16.5 bullmq@6.9.14";

    private const string Script = """
        const [client, keys, ...ports] = process.argv.slice(2);
        const nodes = ports.map(port => ({ host: '127.0.0.1', port: Number(port) }));

        async function connect() {
          if (client === 'ioredis') {
            const cluster = new (require('ioredis').Cluster)(nodes);
            cluster.on('error', () => {});
            return cluster;
          }
          const cluster = require('redis').createCluster({ rootNodes: nodes.map(node => ({ socket: node })) });
          cluster.on('error', () => {});
          await cluster.connect();
          return cluster;
        }

        async function write(cluster, value) {
          for (let i = 0; i < Number(keys); i++) {
            for (let done = false; !done;) {
              try {
                await cluster.set(`key-${i}`, value);
                done = await cluster.get(`key-${i}`) === value;
              } catch (error) {
                console.error(`${i}: ${error.message}`);
                await new Promise(resolve => setTimeout(resolve, 20));
              }
            }
          }
        }

        (async () => {
          const cluster = await connect();
          await write(cluster, 'before');
          console.log('written');
          await new Promise(resolve => process.stdin.once('data', resolve));
          await write(cluster, 'after');
          console.log('written again');
          process.exit(0);
        })().catch(error => { console.error(error); process.exit(1); });
        """;

    private static readonly NodeScript Node = new("node-clients", Versions, Script);

    /// <summary>Where the clients are found.</summary>
    public static string Folder => Node.Folder;

    /// <summary>Starts the script with a client and the cluster ports that it is told.</summary>
    public static Process Start(string client, int keys, IEnumerable<int> ports) => Node.Start(
        [client, keys.ToString(CultureInfo.InvariantCulture), .. ports.Select(port => port.ToString(CultureInfo.InvariantCulture))]);
}
