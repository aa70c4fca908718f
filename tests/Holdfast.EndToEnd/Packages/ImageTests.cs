using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Tls;

namespace Holdfast.EndToEnd.Packages;

/// <summary>Runs the container image, the Compose files and the chart's pods as processes, with <c>tests/containers/run</c>.</summary>
[Collection(nameof(PackageFolder))]
[Trait("Tier", "Extended")]
public sealed class ImageTests(PackageFolder packages)
{
    private const string Password = """a "long" pass'word with $HOME, \n and # in it""";

    [FactNeeding("mmdebstrap", Needs.Containers)]
    public async Task The_default_command_is_healthy_and_stops_on_SIGTERM() => await RunAsync(
        "command",
        [
            "--health", "holdfast health --ready && test -f /data/manifest && test -f /licenses/THIRD-PARTY-NOTICES",
            "--health", "test $(id -u) = 1654 && test $DOTNET_GCHeapHardLimitPercent = 28",
        ]);

    [FactNeeding("mmdebstrap", Needs.Containers)]
    public async Task A_shell_can_start_redis_server_and_the_usual_health_checks_pass() => await RunAsync(
        "command",
        [
            "--env", "PW=secret",
            "--health", """redis-cli -a "$PW" ping | grep PONG""",
            "--health", """["redis-cli", "ping"]""",
            "--health", "REDISCLI_AUTH=$PW valkey-cli -e -h localhost -p 6379 --raw incr ping",
            "--client", "redis-cli -e -h holdfast -a $PW ping",
            "--", "sh", "-c", "valkey-server --requirepass \"$PW\"",
        ]);

    [FactNeeding("mmdebstrap", Needs.Containers)]
    public async Task A_shell_can_start_redis_stack_server_with_the_password_of_REDIS_ARGS() => await RunAsync(
        "command",
        [
            "--env", "REDIS_ARGS=--requirepass secret",
            "--health", "redis-cli -a secret ping | grep PONG",
            "--client", "redis-cli -h holdfast ping | grep NOAUTH",
            "--", "sh", "-c", "redis-stack-server",
        ]);

    [FactNeeding("mmdebstrap", Needs.Containers)]
    public async Task No_program_of_the_image_hides_a_command_of_holdfast() => await RunAsync(
        "command",
        [
            "--job", "--", "sh", "-ec",
            """
            commands=$(holdfast --help | sed -n '/^Commands:/,/^$/s/^  \([a-z][a-z]*\) .*/\1/p')
            test -n "$commands"
            for command in $commands; do
              ! which $command || docker-entrypoint.sh $command --help | grep "^  holdfast $command"
            done
            """,
        ]);

    [FactNeeding("mmdebstrap", "docker-compose", Needs.Containers)]
    public async Task The_Compose_file_for_one_node_keeps_its_data_in_a_volume_and_its_password_off_the_command_line() => await RunAsync(
        "compose",
        [
            Deploy("compose/one-node.yaml"), "--rounds", "2", "--env", $"PW={Password}",
            "--health", "grep -a server /proc/1/cmdline && ! grep -a word /proc/1/cmdline",
            "--health", "holdfast status",
            "--client", "test $(REDISCLI_AUTH=$PW redis-cli -h holdfast incr starts) = $ROUND",
            "--client", "redis-cli -h holdfast get starts | grep NOAUTH",
        ]);

    [FactNeeding("mmdebstrap", "docker-compose", Needs.Containers)]
    public async Task The_Compose_file_for_three_nodes_forms_a_cluster_with_TLS()
    {
        using var certificates = new Certificates();
        await RunAsync(
            "compose",
            [
                Deploy("compose/three-nodes.yaml"), "--env", $"REDISCLI_AUTH={Password}", "--file", $"{certificates.AuthorityFile}:/ca.crt",
                "--client", "redis-cli -e --tls --cacert /ca.crt -h node0 set greeting hello",
                "--client", "redis-cli --tls --cacert /ca.crt -h node2 get greeting | grep hello",
            ],
            tlsFolder: WriteTlsSecret(certificates));
    }

    [FactNeeding("mmdebstrap", "helm", Needs.Containers)]
    public async Task The_pods_of_the_chart_pass_their_probes_with_TLS_know_their_zones_and_serve_Sentinel_clients()
    {
        using var certificates = new Certificates();
        WriteTlsSecret(certificates);
        await File.WriteAllTextAsync(Path.Combine(packages.Make("secrets/cluster"), "secret"), "0123456789abcdef0123456789abcdef");
        await RunAsync(
            "chart",
            [
                "--secrets", packages["secrets"], "--file", $"{certificates.AuthorityFile}:/ca.crt",
                "--set", "tls.secretName=tls,clusterSecret.secretName=cluster,sentinel.enabled=true,preStopSeconds=1",
                "--health", "holdfast node list --tls-ca /ca.crt | grep zone-${HOSTNAME##*-}",
                "--client", "redis-cli --tls --cacert /ca.crt -h kv-holdfast -p 26379 sentinel masters | grep mymaster",
            ]);
    }

    [FactNeeding("mmdebstrap", Needs.Containers)]
    public async Task Only_a_removed_node_writes_a_termination_message() => await RunAsync(
        "command",
        [
            "--job", "--writable", "--user", "0", "--", "sh", "-ec",
            """
            message=/dev/termination-log second='holdfast server --data /tmp/1 --id 1 --port 8001 --join localhost:8000'
            : >$message
            holdfast server --data /tmp/0 --partitions 1 --replicas 1 & first=$!
            $second &
            until holdfast health --ready --endpoint localhost:8001; do sleep 0.2; done
            holdfast node remove 1 --wait --endpoint localhost:8000
            wait $!
            grep ^removed: $message
            : >$message
            $second
            grep ^removed: $message
            : >$message
            kill $first
            wait $first
            test ! -s $message
            """,
        ]);

    [FactNeeding("mmdebstrap", Needs.Containers)]
    public async Task A_Debian_upgrade_starts_the_node_if_it_was_running_or_is_enabled()
    {
        string script = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Packages", "upgrade-deb.sh");
        Ended ended = await RunAsync(
            "command",
            ["--job", "--writable", "--user", "0", "--file", $"{Deploy("debian")}:/debian", "--file", $"{script}:/test", "--", "/test"]);
        Assert.Equal(
            [
                "0.3.0 disabled active: active", "0.3.0 disabled inactive: inactive",
                "0.4.0 disabled active: active", "0.4.0 disabled activating: active", "0.4.0 disabled inactive: inactive",
                "0.4.0 enabled inactive: active",
            ],
            ended.Lines.Where(line => line.StartsWith("0.", StringComparison.Ordinal)));
    }

    private static string Deploy(string path) => Path.Combine(Repository.Root, "deploy", path);

    private string WriteTlsSecret(Certificates certificates)
    {
        string folder = packages.Make("secrets/tls");
        File.Copy(certificates.NodeFile, Path.Combine(folder, "tls.crt"), overwrite: true);
        File.Copy(certificates.NodeKeyFile, Path.Combine(folder, "tls.key"), overwrite: true);
        return folder;
    }

    private async Task<Ended> RunAsync(string mode, string[] arguments, string tlsFolder = "")
    {
        string program = Path.Combine(packages.Make("image"), "holdfast");
        if (!File.Exists(program))
        {
            string archive = Assert.Single(Directory.GetFiles(packages["packages"], "holdfast-*-linux-x64.tar.gz"));
            (await Tool.RunAsync("tar", ["-xzf", archive, "-C", packages["image"], "--strip-components=1"])).Succeeded();
        }

        string script = Path.Combine(Repository.Root, "tests", "containers", "run");
        Ended ended = await Tool.RunAsync(
            "env", [$"HOLDFAST_PASSWORD={Password}", $"HOLDFAST_TLS_DIR={tlsFolder}", script, mode, program, .. arguments],
            patience: TimeSpan.FromMinutes(5));
        return ended.Succeeded();
    }
}
