using System.Reflection;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Holdfast.Aspire.Tests;

/// <summary>What the model says of a node that runs in a container.</summary>
public sealed class ContainerTests
{
    private static readonly string Secret = new('s', 32);

    [Fact]
    public async Task A_node_is_a_container_of_the_image_of_the_same_version()
    {
        IResourceBuilder<HoldfastResource> kv = AppHost.Create().AddHoldfast("kv", port: 24500);
        AppHost.Allocate(kv.Resource, 24500);

        ContainerImageAnnotation image = kv.Resource.Annotations.OfType<ContainerImageAnnotation>().Single();
        string version = typeof(HoldfastResource).Assembly.GetCustomAttribute<AssemblyFileVersionAttribute>()!.Version;
        Assert.Equal(("holdfast", null), (image.Image, image.Registry));
        Assert.StartsWith($"{image.Tag}.", version, StringComparison.Ordinal);
        EndpointAnnotation endpoint = kv.Resource.Annotations.OfType<EndpointAnnotation>().Single();
        Assert.Equal((24500, 8000, "http", "tcp"), (endpoint.Port, endpoint.TargetPort, endpoint.UriScheme, endpoint.Transport));
        Assert.Equal(
            ["server", "--data", "/data", "--bind", "::", "--insecure", "--allowed-hosts", "kv,kv.dev.internal,aspire.dev.internal,host.docker.internal,host.containers.internal"],
            await AppHost.ArgumentsAsync(kv.Resource));
        Assert.Empty(await AppHost.EnvironmentAsync(kv.Resource));
    }

    [Fact]
    public async Task Clients_find_it_by_its_name_and_port()
    {
        IResourceBuilder<HoldfastResource> kv = AppHost.Create().AddHoldfast("kv");
        AppHost.Allocate(kv.Resource, 24501);

        Assert.Equal("localhost:24501", await kv.Resource.ConnectionStringExpression.GetValueAsync(default));
        Assert.Equal(
            ["Host=localhost", "Port=24501", "Uri=redis://localhost:24501", "HttpUri=http://localhost:24501"], await PropertiesAsync(kv.Resource));
    }

    [Fact]
    public async Task With_a_secret_clients_log_in()
    {
        IDistributedApplicationBuilder application = AppHost.Create();
        IResourceBuilder<HoldfastResource> kv = application.AddHoldfast("kv", secret: application.AddParameter("login", Secret, secret: true));
        AppHost.Allocate(kv.Resource, 24501);

        Assert.Equal($"localhost:24501,user=admin,password={Secret}", await kv.Resource.ConnectionStringExpression.GetValueAsync(default));
        Assert.Contains($"Uri=redis://admin:{Secret}@localhost:24501", await PropertiesAsync(kv.Resource));
        Assert.Equal(Secret, (await AppHost.EnvironmentAsync(kv.Resource))["HOLDFAST_ADMIN_SECRET"]);
        Assert.Equal(["--allowed-hosts", "*", "--cluster-secret-file", "/data/cluster-secret"], (await AppHost.ArgumentsAsync(kv.Resource))[^4..]);
    }

    [Fact]
    public void What_is_published_has_a_secret()
    {
        Assert.Null(AppHost.Create().AddHoldfast("kv").Resource.SecretParameter);
        Assert.Equal("kv-secret", AppHost.Create("publish").AddHoldfast("kv").Resource.SecretParameter!.Name);
    }

    [Fact]
    public async Task Data_and_backups_are_kept_where_they_are_wanted()
    {
        IDistributedApplicationBuilder application = AppHost.Create();
        IResourceBuilder<HoldfastResource> volume = application.AddHoldfast("a").WithDataVolume("mine").WithBackups("s3://bucket/folder");
        IResourceBuilder<HoldfastResource> folder = application.AddHoldfast("b").WithDataBindMount("data").WithBackups("copies");

        Assert.Equal([(ContainerMountType.Volume, "mine", "/data")], Mounts(volume));
        Assert.Equal(
            [
                (ContainerMountType.BindMount, Path.Combine(application.AppHostDirectory, "data"), "/data"),
                (ContainerMountType.BindMount, Path.Combine(application.AppHostDirectory, "copies"), "/backups"),
            ],
            Mounts(folder));
        Assert.Equal(["--backups", "s3://bucket/folder"], (await AppHost.ArgumentsAsync(volume.Resource))[^2..]);
        Assert.Equal(["--backups", "/backups"], (await AppHost.ArgumentsAsync(folder.Resource))[^2..]);
    }

    private static IEnumerable<(ContainerMountType Type, string? Source, string Target)> Mounts(IResourceBuilder<HoldfastResource> node) =>
        node.Resource.Annotations.OfType<ContainerMountAnnotation>().Select(mount => (mount.Type, mount.Source, mount.Target));

    private static async Task<List<string>> PropertiesAsync(IResourceWithConnectionString node)
    {
        List<string> properties = [];
        foreach ((string name, ReferenceExpression value) in node.GetConnectionProperties())
        {
            properties.Add($"{name}={await value.GetValueAsync(default)}");
        }

        return properties;
    }
}
