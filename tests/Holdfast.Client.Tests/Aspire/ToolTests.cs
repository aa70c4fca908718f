using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Holdfast.Client;
using Holdfast.Workbench.Processes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Holdfast.Aspire.Tests;

/// <summary>A node that runs as a program, where there is no container engine.</summary>
/// <remarks>One test changes the process's PATH and HOME, so no others may run meanwhile.</remarks>
[Collection(nameof(ToolTests))]
[CollectionDefinition(nameof(ToolTests), DisableParallelization = true)]
public sealed class ToolTests : IDisposable
{
    /// <summary>The program that was built beside these tests.</summary>
    private static readonly string Program = Path.Combine(
        AppContext.BaseDirectory.Replace(
            Path.Combine("tests", "Holdfast.Client.Tests"), Path.Combine("src", "tools", "Holdfast.Cli"), StringComparison.Ordinal),
        "holdfast.dll");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-aspire-");

    [Fact]
    public void The_program_takes_the_place_of_the_container()
    {
        IDistributedApplicationBuilder application = AppHost.Create();
        IResourceBuilder<HoldfastResource> kv = application.AddHoldfast("kv").RunAsTool().WithDataVolume();

        var tool = Assert.IsType<ExecutableResource>(Assert.Single(application.Resources), exactMatch: false);
        Assert.Equal(("kv", "holdfast"), (tool.Name, tool.Command));
        Assert.False(tool.IsContainer());
        Assert.Same(kv.Resource.Annotations, tool.Annotations);
        Assert.Null(tool.Annotations.OfType<EndpointAnnotation>().Single().TargetPort);
    }

    [Fact]
    public void What_is_published_is_a_container_all_the_same()
    {
        IDistributedApplicationBuilder application = AppHost.Create("publish");

        Assert.Same(application.AddHoldfast("kv").RunAsTool().Resource, application.Resources.OfType<HoldfastResource>().Single());
    }

    [Fact]
    public async Task The_program_listens_where_it_is_told_and_keeps_its_data_in_a_folder()
    {
        IDistributedApplicationBuilder application = AppHost.Create();
        HoldfastResource kept = application.AddHoldfast("a").WithDataBindMount(_folder.FullName).WithBackups("copies").RunAsTool().Resource;
        HoldfastResource plain = application.AddHoldfast("b").RunAsTool().Resource;
        AppHost.Allocate(kept, 24500, 24501);
        AppHost.Allocate(plain, 24502, 24503);

        string[] arguments = await AppHost.ArgumentsAsync(kept);
        Assert.Equal(["server", "--data", _folder.FullName, "--port", "24501", "--resp-cluster-port", "off"], arguments[..7]);
        Assert.Equal(["--backups", Path.Combine(application.AppHostDirectory, "copies")], arguments[^2..]);
        Assert.Equal(Path.Combine(application.AppHostDirectory, "obj", "holdfast", "b"), (await AppHost.ArgumentsAsync(plain))[2]);
    }

    [OrchestratedFact]
    [Trait("Tier", "Extended")]
    public async Task Once_the_program_is_healthy_clients_reach_it_by_the_name_of_the_node()
    {
        string dotnet = Environment.GetEnvironmentVariable("PATH")!.Split(':').Select(folder => Path.Combine(folder, "dotnet")).First(File.Exists);
        using var bound = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var alone = new OwnSurroundings(_folder.FullName);
        IDistributedApplicationBuilder builder = AppHost.Create();
        IResourceBuilder<HoldfastResource> kv = builder
            .AddHoldfast("kv", new PortRange(24_500, 500).FindFree(), builder.AddParameter("login", new string('s', 32), secret: true))
            .WithDataBindMount(Path.Combine(_folder.FullName, "data"))
            .RunAsTool(dotnet).WithArgs(context => context.Args.Insert(0, Program));
        await using DistributedApplication application = builder.Build();

        await application.StartAsync(bound.Token);
        ResourceEvent healthy = await application.Services.GetRequiredService<ResourceNotificationService>().WaitForResourceHealthyAsync("kv", bound.Token);
        HostApplicationBuilder shop = Host.CreateEmptyApplicationBuilder(null);
        shop.Configuration["ConnectionStrings:kv"] = await kv.Resource.ConnectionStringExpression.GetValueAsync(bound.Token);
        shop.AddHoldfastClient("kv");
        using IHost host = shop.Build();
        IHoldfastClient client = host.Services.GetRequiredService<IHoldfastClient>();

        await client.PutAsync("greeting", "hello");
        Assert.Equal("hello", await client.GetStringAsync("greeting"));
        Assert.Equal("Console", Assert.Single(healthy.Snapshot.Urls).DisplayProperties.DisplayName);
        await application.StopAsync(bound.Token);
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
