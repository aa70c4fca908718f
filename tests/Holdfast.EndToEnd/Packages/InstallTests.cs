using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Packages;

/// <summary>Each way to install the program, on a machine that has nothing else of it: no sources, no settings, and no .NET unless it is said to need that.</summary>
[Collection(nameof(PackageFolder))]
[Trait("Tier", "Extended")]
public sealed class InstallTests(PackageFolder packages)
{
    [Fact]
    public async Task The_archive_starts_a_cluster()
    {
        string folder = await UnpackAsync("archive");
        Assert.Equal(
            ["LICENSE", "README.md", "THIRD-PARTY-NOTICES", "holdfast", "holdfast.json", "holdfast.service"],
            Directory.GetFileSystemEntries(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        await AssertNoticesAsync(Path.Combine(folder, "THIRD-PARTY-NOTICES"));
        await StartsAClusterAsync("archive", [Path.Combine(folder, "holdfast")]);
    }

    [Fact]
    public async Task The_archive_with_the_JIT_compiler_starts_a_cluster()
    {
        string folder = await UnpackAsync("jit-archive", from: "jit-packages");
        await AssertNoticesAsync(Path.Combine(folder, "THIRD-PARTY-NOTICES"));
        await StartsAClusterAsync("jit-archive", [Path.Combine(folder, "holdfast")]);
    }

    [FactNeeding("redis-cli")]
    public async Task A_heap_limit_applies_in_every_form_that_dotnet_accepts()
    {
        string program = Path.Combine(await UnpackAsync("heap"), "holdfast");
        async Task<string> MemoryWithAsync(string variable)
        {
            string port = $"{FreePorts.Take(1)}", data = packages.Make($"heap-{variable}");
            await using var node = NodeProcess.Run(
                ["env", "-i", variable, program, "server", "--port", port, "--resp-cluster-port", "off", "--data", data], data);
            Task<Ended> InfoAsync() => Tool.RunAsync("redis-cli", ["-p", port, "INFO", "memory"]);
            await Patience.UntilAsync("the node replies", async () => (await InfoAsync()).Status == 0, () => node.Log);
            return (await InfoAsync()).Lines.Single(line => line.StartsWith("total_system_memory:", StringComparison.Ordinal)).Trim();
        }

        Assert.Equal("total_system_memory:536870912", await MemoryWithAsync("DOTNET_GCHeapHardLimit=0x20000000"));
        string withoutPrefix = await MemoryWithAsync("DOTNET_GCHeapHardLimitPercent=28");
        Assert.Equal(withoutPrefix, await MemoryWithAsync("DOTNET_GCHeapHardLimitPercent=0x28"));
        Assert.Equal(withoutPrefix, await MemoryWithAsync("COMPlus_GCHeapHardLimitPercent=28"));
    }

    [FactNeeding("dpkg-deb")]
    public async Task The_Debian_package_starts_a_cluster_with_the_settings_that_it_brings()
    {
        string package = Assert.Single(Directory.GetFiles(packages["packages"], "holdfast_*_amd64.deb"));
        (await Tool.RunAsync("dpkg-deb", ["-x", package, packages.Make("debian")])).Succeeded();
        Assert.Contains("/etc/holdfast/holdfast.json", (await Tool.RunAsync("dpkg-deb", ["-I", package, "conffiles"])).Lines);
        Assert.Matches(@"libc6 \(>= 2\.\d+\)", (await Tool.RunAsync("dpkg-deb", ["-f", package, "Depends"])).Out);
        await AssertNoticesAsync(packages["debian/usr/share/doc/holdfast/THIRD-PARTY-NOTICES"]);
        await StartsAClusterAsync("debian", [packages["debian/usr/bin/holdfast"]], "--config", packages["debian/etc/holdfast/holdfast.json"]);
    }

    [Fact]
    public async Task The_tool_starts_a_cluster_where_dotnet_is()
    {
        await packages.InstallToolAsync();
        string runtime = Path.GetDirectoryName(Environment.ProcessPath)!;
        await StartsAClusterAsync("tools", [$"DOTNET_ROOT={runtime}", packages["tools/holdfast"]]);
    }

    private static async Task AssertNoticesAsync(string file)
    {
        string notices = await File.ReadAllTextAsync(file);
        string ours = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "THIRD-PARTY-NOTICES"));
        Assert.StartsWith(ours, notices, StringComparison.Ordinal);
        Assert.Contains(".NET Runtime uses third-party libraries", notices, StringComparison.Ordinal);
        Assert.Contains(".NET Core uses third-party libraries", notices, StringComparison.Ordinal);
    }

    /// <summary>Unpacks the archive into a folder; gives the one in it.</summary>
    private async Task<string> UnpackAsync(string name, string from = "packages")
    {
        string archive = Assert.Single(Directory.GetFiles(packages[from], "holdfast-*-linux-x64.tar.gz"));
        (await Tool.RunAsync("tar", ["-xzf", archive, "-C", packages.Make(name)])).Succeeded();
        return Assert.Single(Directory.GetDirectories(packages[name]));
    }

    private async Task StartsAClusterAsync(string name, string[] program, params string[] settings)
    {
        string home = packages.Make($"home-of-{name}");
        string[] command = ["env", "-i", "PATH=/usr/bin:/bin", $"HOME={home}", .. program];
        int port = FreePorts.Take(3);
        string[] addresses = [.. Enumerable.Range(port, 3).Select(one => $"localhost:{one}")];
        NodeProcess[] nodes =
        [
            .. Enumerable.Range(0, 3).Select(id => NodeProcess.Run(
                [
                    .. command, "server", "--id", $"{id}", "--port", $"{port + id}", "--peers", string.Join(',', addresses), "--data", $"{home}/node-{id}", "--resp-cluster-port", "off",
                    .. settings,
                ],
                home)),
        ];
        try
        {
            string Story() => string.Concat(nodes.Select(node => node.Log));

            // A program with the JIT compiler is too expensive to poll with while the nodes start.
            using var first = new NodeClient(port);
            await Patience.UntilAsync("a node replies that it is ready", first.IsReadyAsync, Story);
            await Patience.UntilAsync("a node is ready", async () => (await RunAsync("health", "--ready", "--endpoint", addresses[0])).Status == 0, Story);
            (await RunAsync("put", "greeting", "hello", "--endpoint", addresses[1])).Succeeded();
            Assert.Equal("hello\n", (await RunAsync("get", "greeting", "--endpoint", addresses[2])).Out);
        }
        finally
        {
            foreach (NodeProcess node in nodes)
            {
                await node.DisposeAsync();
            }
        }

        Ended ended = await RunAsync("health", "--endpoint", addresses[0]);
        Assert.Equal(1, ended.Status);
        Assert.StartsWith($"holdfast: {addresses[0]} is not live: ", ended.Error, StringComparison.Ordinal);

        Task<Ended> RunAsync(params string[] arguments) => Tool.RunAsync(command[0], [.. command[1..], .. arguments], folder: home);
    }
}
