using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Upgrades;

/// <summary>A program that was compiled with the .NET client of a release.</summary>
[Trait("Tier", "Extended")]
public sealed class ReleasedClientTests(ITestOutputHelper output)
{
    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net10.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
            <Nullable>enable</Nullable>
            <UseAppHost>false</UseAppHost>
          </PropertyGroup>
          <ItemGroup>
            <Reference Include="$(Released)/Holdfast.Client.dll;$(Released)/Holdfast.Api.dll;$(Released)/Holdfast.Primitives.dll" />
          </ItemGroup>
        </Project>
        """;

    private const string Program = """
        using System.Text;
        using Holdfast.Client;

        Endpoint.TryParse(args[0], out Endpoint? node);
        await using var client = new HoldfastClient(new HoldfastClientOptions { Endpoints = [node!] });
        await using IAsyncEnumerator<WatchEvent> watch = client.WatchAsync(new WatchOptions { Prefix = Key("") }).GetAsyncEnumerator();
        await watch.MoveNextAsync();

        // Nodes of the released version forget the changes before a partition's first write that speaks of time, as this one does.
        await client.PutAsync(Key("a"), "hello"u8.ToArray(), new WriteOptions { ExactlyOnce = true });
        await client.IncrementAsync(Key("n"), 5);
        await client.IncrementAsync(Key("n"), -2);
        await client.BatchAsync(new Batch().Put(Key("b"), "both"u8.ToArray()).Increment(Key("n")));
        Console.WriteLine(Text((await client.GetAsync(Key("a")))!.Value));
        await foreach (ListItem item in client.ListAsync(new ListOptions { Prefix = Key("") }))
        {
            Console.WriteLine($"{Text(item.Key)}={Text(item.Value)}");
        }

        try
        {
            await client.PutAsync(Key("a"), "again"u8.ToArray(), new WriteOptions { IfAbsent = true });
        }
        catch (HoldfastException failure)
        {
            Console.WriteLine($"{failure.Code} {failure.Outcome}");
        }

        await client.DeleteAsync(Key("a"));
        while (watch.Current.Kind != WatchEventKind.Delete && await watch.MoveNextAsync())
        {
            if (watch.Current.Kind != WatchEventKind.Progress)
            {
                Console.WriteLine($"{watch.Current.Kind} {Text(watch.Current.Key)}");
            }
        }

        byte[] Key(string name) => Encoding.UTF8.GetBytes($"{{{args[1]}}}{name}");
        string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span).Replace($"{{{args[1]}}}", "");
        """;

    private static readonly string[] Said =
    [
        "hello", "a=hello", "b=both", "n=4", "ConditionFailed NotApplied", "Put a", "Put n", "Put n", "Put b", "Put n", "Delete a",
    ];

    public static TheoryData<string> Versions() => [.. ReleasedProgram.Selected.Select(release => release.Version)];

    [ReleaseTheory]
    [MemberData(nameof(Versions))]
    public async Task It_runs_with_that_client_and_with_this_one_and_on_nodes_of_both_versions(string version)
    {
        string released = await ReleasedProgram.BuildAsync(Release.Of(version));
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["app.csproj"], Project);
        await File.WriteAllTextAsync(folder["Program.cs"], Program);
        string[] build = ["build", "-o", "released", $"-p:Released={Path.GetDirectoryName(released)}", "-nodeReuse:false", "-p:UseSharedCompilation=false"];
        (await Tool.RunAsync("dotnet", build, folder: folder.Path)).Succeeded();
        Directory.CreateDirectory(folder["present"]);
        foreach (string file in Directory.GetFiles(folder["released"]))
        {
            string present = Path.Combine(Path.GetDirectoryName(Repository.BuiltProgram)!, Path.GetFileName(file));
            File.Copy(File.Exists(present) ? present : file, Path.Combine(folder["present"], Path.GetFileName(file)));
        }

        foreach (string server in (string[])[released, Repository.Program])
        {
            await using var cluster = new Cluster(output, nodes: 1);
            cluster.Start(0, server);
            await cluster.ReadyAsync();
            foreach (string client in (string[])["released", "present"])
            {
                Ended ended = await Tool.RunAsync("dotnet", [Path.Combine(folder[client], "app.dll"), cluster.AddressOf(0), client]);
                Assert.Equal(Said, ended.Succeeded().Lines);
            }
        }
    }
}
