using System.IO.Compression;
using System.Xml.Linq;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Packages;

/// <summary>The packages as somebody without the sources installs and uses them.</summary>
[Collection(nameof(PackageFolder))]
[Trait("Tier", "Extended")]
public sealed class PackageTests(PackageFolder packages)
{
    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net11.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
            <Nullable>enable</Nullable>
            <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
            <UseAppHost>false</UseAppHost>
          </PropertyGroup>
        </Project>
        """;

    [Fact]
    public async Task The_program_is_installed_as_a_tool_and_names_itself_as_it_is_started()
    {
        await packages.InstallToolAsync();
        string holdfast = packages[Path.Combine("tools", "holdfast")];
        int port = FreePorts.Take(3);
        await using var dev = NodeProcess.Run([holdfast, "dev", "--port", $"{port}"], packages["."]);
        string advice = $"  holdfast status --endpoint localhost:{port}";
        await Patience.UntilAsync("dev says what to try", () => Task.FromResult(dev.Log.Contains(advice, StringComparison.Ordinal)), () => dev.Log);

        (await Tool.RunAsync(holdfast, ["put", "greeting", "hello", "--endpoint", $"localhost:{port}"])).Succeeded();
        Assert.Equal("hello\n", (await Tool.RunAsync(holdfast, ["get", "greeting", "--endpoint", $"localhost:{port + 1}"])).Out);

        await dev.SignalAsync("TERM");
        Assert.Equal(0, await dev.ExitAsync());
    }

    [Fact]
    public async Task The_first_lines_of_the_clients_page_run_in_a_new_project()
    {
        int port = FreePorts.Take(1);
        await using var node = NodeProcess.Start(["server", "--port", $"{port}", "--data", packages["data"], "--resp-cluster-port", "off"]);
        string example = await ReadExampleAsync("# .NET client");
        string app = await BuildAsync("app", example.Replace("localhost:8000", $"localhost:{port}", StringComparison.Ordinal));

        using var client = new NodeClient(port);
        await Patience.UntilAsync("the node is ready", async () => await client.GetAsync("greeting") is null, () => node.Log);
        Assert.Equal("hello\n", (await Tool.RunAsync("dotnet", [app])).Succeeded().Out);
    }

    [Fact]
    public async Task The_guides_example_for_tests_starts_a_node_that_deletes_its_data_afterward()
    {
        await packages.InstallToolAsync();
        const string CountDirectories = """Console.WriteLine(Directory.GetDirectories(Path.GetTempPath(), "holdfast-*").Length);""";
        string app = await BuildAsync("test", await ReadExampleAsync("## In tests") + CountDirectories);
        string temporary = Directory.CreateDirectory(packages["temporary"]).FullName;
        string path = $"PATH={packages["tools"]}:{Environment.GetEnvironmentVariable("PATH")}";

        // The node inherits standard error, so this returns once it has exited too.
        Ended ended = await Tool.RunAsync("env", [path, $"TMPDIR={temporary}", "dotnet", app]);

        Assert.Equal("hello\n1\n", ended.Succeeded().Out);
        Assert.Empty(Directory.GetDirectories(temporary, "holdfast-*"));
    }

    [Fact]
    public async Task A_package_holds_the_documentation_and_the_assemblies_that_are_no_packages()
    {
        string file = Assert.Single(Directory.GetFiles(packages["packages"], "Holdfast.Client.*.nupkg"));
        await using ZipArchive package = await ZipFile.OpenReadAsync(file);
        string[] names = [.. package.Entries.Select(entry => entry.FullName)];

        foreach (string assembly in new[] { "Holdfast.Api", "Holdfast.Client", "Holdfast.Primitives" })
        {
            Assert.Contains($"lib/net11.0/{assembly}.dll", names);
            Assert.Contains($"lib/net11.0/{assembly}.xml", names);
        }

        Assert.Contains("README.md", names);
        Assert.Empty(await DependenciesAsync("Holdfast.Client"));
        Assert.Equal(["Holdfast.Client", "Microsoft.Extensions.Diagnostics.HealthChecks"], await DependenciesAsync("Holdfast.Extensions"));
        Assert.Equal(["Aspire.Hosting"], await DependenciesAsync("Holdfast.Aspire"));
    }

    [Fact]
    public async Task Every_package_holds_the_third_party_notices()
    {
        string[] files = Directory.GetFiles(packages["packages"], "*.nupkg");
        Assert.NotEmpty(files);
        foreach (string file in files)
        {
            await using ZipArchive package = await ZipFile.OpenReadAsync(file);
            Assert.Contains("THIRD-PARTY-NOTICES", package.Entries.Select(entry => entry.FullName));
        }
    }

    private static async Task<string> ReadExampleAsync(string heading)
    {
        string page = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "guides", "dotnet.md"));
        return page[page.IndexOf(heading, StringComparison.Ordinal)..].Split("```")[1]["csharp".Length..];
    }

    private async Task<string> BuildAsync(string folder, string program)
    {
        Directory.CreateDirectory(packages[folder]);
        await File.WriteAllTextAsync(packages[$"{folder}/app.csproj"], Project);
        await File.WriteAllTextAsync(packages[$"{folder}/Program.cs"], program);
        await packages.DotnetAsync(folder, "add", "package", "Holdfast.Client");
        await packages.DotnetAsync(folder, "build", "--no-restore", "-o", "out", "-nodeReuse:false", "-p:UseSharedCompilation=false");
        return packages[$"{folder}/out/app.dll"];
    }

    private async Task<IEnumerable<string>> DependenciesAsync(string name)
    {
        string file = Assert.Single(Directory.GetFiles(packages["packages"], $"{name}.*.nupkg"));
        await using ZipArchive package = await ZipFile.OpenReadAsync(file);
        await using Stream description = await package.GetEntry($"{name}.nuspec")!.OpenAsync();
        XDocument document = await XDocument.LoadAsync(description, LoadOptions.None, CancellationToken.None);
        return document.Descendants().Where(element => element.Name.LocalName == "dependency").Select(element => element.Attribute("id")!.Value);
    }
}
