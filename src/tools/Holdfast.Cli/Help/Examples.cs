using System.CommandLine;

namespace Holdfast.Cli.Help;

/// <summary>The examples in <c>--help</c>.</summary>
internal static class Examples
{
    private static readonly string[] QuickStart = ["dev", "put greeting hello", "get greeting", "status"];

    /// <summary>For each command, the arguments of its examples.</summary>
    private static readonly Dictionary<string, string[]> Arguments = new(StringComparer.Ordinal)
    {
        ["dev"] = ["", "--nodes 5 --port 9000", "--tls"],
        ["server"] =
        [
            "--data /var/lib/holdfast",
            "--id 0 --port 8000 --peers localhost:8001,localhost:8002",
            "--port 8003 --join localhost:8000",
        ],
        ["proxy"] = ["--port 8100 --join localhost:8000,localhost:8001"],
        ["put"] = ["greeting hello", "session/42 active --ttl 30m --if-absent", "logo --file logo.png"],
        ["append"] = ["greeting ', world'"],
        ["get"] = ["greeting", "logo --file logo.png", "cart:17 --json"],
        ["delete"] = ["greeting", "greeting --if-revision 7"],
        ["list"] = ["", "session/ --keys-only --limit 100"],
        ["clear"] = ["session/", "--all"],
        ["incr"] = ["visits", "stock -5"],
        ["status"] = ["", "--watch"],
        ["shell"] = ["--endpoint db1:8000", "--no-raw"],
        ["import"] = ["keys.jsonl", "dump.rdb", "keys.csv --columns key,value,ttl"],
        ["export"] = ["keys.jsonl.gz", "sessions.csv --prefix session/"],
        ["watch"] = ["config/", "--json --limit 10"],
        ["lock"] = ["locks/report --wait 10s -- ./report.sh --daily"],
        ["bench"] = ["", "--workload b --rate 5000 --duration 1m --report bench.svg"],
        ["verify"] = ["", "--for 10m --faults kill,partition"],
        ["verify grow"] = ["--rate 500"],
        ["verify locks"] = ["--for 5m"],
        ["events"] = ["--kind access --limit 50"],
        ["slow"] = ["--endpoint db1:8000"],
        ["hotkeys"] = ["--for 30s --limit 10"],
        ["memory"] = ["--depth 3", "--all --json"],
        ["health"] = ["--ready"],
        ["debug bundle"] = ["", "incident.zip --endpoint db1:8000,db2:8000 --timeout 30s"],
        ["cluster update"] = ["--partitions 16 --dry-run", "--replicas 5 --wait", "--name orders --label production", "--leaders spread"],
        ["node list"] = [""],
        ["node add"] = ["db4:8000 --zone rack-2"],
        ["node drain"] = ["2 --wait"],
        ["node remove"] = ["2 --dry-run", "2 --wait"],
        ["node keep"] = ["2"],
        ["node replace"] = ["2"],
        ["node update"] = ["2 --weight 2"],
        ["partition list"] = [""],
        ["partition move"] = ["5 --from 0 --to 3"],
        ["partition transfer"] = ["5 --to 1"],
        ["partition moves"] = ["", "--pause"],
        ["user list"] = [""],
        ["user show"] = ["shop"],
        ["user add"] = ["ada --role admin", "shop --role writer --prefix shop/ --ttl 90d"],
        ["user set"] = ["shop --max-requests 1000", "shop --off"],
        ["user remove"] = ["shop"],
        ["user secret add"] = ["shop --name checkout --ttl 90d"],
        ["user secret remove"] = ["shop main"],
        ["user password"] = ["ada"],
        ["user logout-all"] = [""],
        ["user reset"] = ["--data /var/lib/holdfast"],
        ["recover"] = ["--data data/node-0 --lost 1,2", "--data data/node-0 --lost 1,2 --yes"],
        ["backup now"] = [""],
        ["backup list"] = [""],
        ["backup schedule"] = ["--every 30s --keep 30d"],
        ["backup verify"] = ["--backups s3://my-bucket/holdfast"],
        ["restore"] =
        [
            "", "--at -1d --prefix cart: --missing --dry-run", "--point before-flushdb --db 2 --missing",
            "--point before-flushall --replace --dry-run", "--at 2026-03-04T05:06:07Z --prefix shop/ --into restored/",
        ],
        ["standby follow"] = ["holdfast://link@east1:8000,east2:8000 --primary-ca east-ca.pem", "holdfast://east1:8000 --replace"],
        ["standby status"] = ["", "--json"],
        ["standby switchover"] = ["--endpoint west1:8000"],
        ["standby promote"] = ["--endpoint west1:8000"],
        ["migrate check"] = ["redis://old:6379"],
        ["migrate follow"] = ["redis://old:6379"],
        ["migrate compare"] = ["redis://old:6379 --sample 10000"],
        ["migrate switch"] = [""],
        ["migrate mirror"] = ["redis://old:6379"],
        ["etcd list"] = [""],
        ["etcd import"] = ["--from http://old:2379", "--from keys.json --keyspace events"],
        ["etcd access"] = ["", "default --private"],
        ["etcd bump"] = ["default"],
        ["etcd remove"] = ["events"],
    };

    /// <summary>A command's examples, without the program's name. A group of commands shows the first example of each.</summary>
    public static IEnumerable<string> Of(Command command)
    {
        if (command is RootCommand)
        {
            return QuickStart;
        }

        string path = CommandTree.PathOf(command);
        return Arguments.TryGetValue(path, out string[]? examples)
            ? examples.Select(arguments => $"{path} {arguments}".TrimEnd())
            : command.Subcommands.SelectMany(subcommand => Of(subcommand).Take(1));
    }
}
