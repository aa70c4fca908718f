using Holdfast.Client;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Holdfast.Extensions.Tests;

public sealed class ServiceTests(OneNode node) : IClassFixture<OneNode>
{
    private static IHoldfastClient OfClosedProvider()
    {
        using ServiceProvider services = new ServiceCollection().AddHoldfastClient("localhost:1").BuildServiceProvider();
        return services.GetRequiredService<IHoldfastClient>();
    }

    private static IConfiguration Configuration(params (string Key, string Value)[] settings) => new ConfigurationBuilder()
        .AddInMemoryCollection(settings.ToDictionary(setting => setting.Key, string? (setting) => setting.Value))
        .Build();

    [Fact]
    public async Task A_host_has_one_client_and_a_cache_over_it()
    {
        IServiceCollection added = new ServiceCollection().AddHoldfastClient(node.Options).AddHoldfastCache("here/");
        await using ServiceProvider services = added.BuildServiceProvider();

        await services.GetRequiredService<IDistributedCache>().SetStringAsync("a", "value");

        IHoldfastClient client = services.GetRequiredService<IHoldfastClient>();
        Assert.Same(client, services.GetRequiredService<IHoldfastClient>());
        Assert.EndsWith("value", (await client.GetAsync("here/a"))!.GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_provider_that_is_disposed_of_without_a_task_closes_the_client()
    {
        IHoldfastClient client = OfClosedProvider();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.GetAsync("a"));
        await client.DisposeAsync();
    }

    [Fact]
    public void Options_are_read_from_a_section_of_the_configuration()
    {
        IConfiguration file = Configuration(
            ("Text", "beside"), ("Text:Endpoints", "a:1,b"), ("Text:timeout", "00:00:07"), ("Array:Endpoints:0", "a:1"), ("Array:Endpoints:1", "b"), ("Array:ConnectTimeout", "0:0:2"),
            ("Array:User", "ada"), ("Array:Secret", "s3cret"));

        HoldfastClientOptions text = ClientConfiguration.Read(file.GetSection("Text"));
        HoldfastClientOptions array = ClientConfiguration.Read(file.GetSection("Array"));

        Assert.Equal([new("a", 1), new("b", 8000)], text.Endpoints);
        Assert.Equal(text.Endpoints, array.Endpoints);
        Assert.Equal((TimeSpan.FromSeconds(7), TimeSpan.FromSeconds(2)), (text.Timeout, array.ConnectTimeout));
        Assert.Equal((null, "ada", "s3cret"), (text.Secret, array.User, array.Secret));
    }

    [Fact]
    public void A_connection_string_reads_as_one_for_Redis_clients()
    {
        IConfiguration file = Configuration(("ConnectionStrings:kv", "a:1, b,User=ada,password=s3cret==,ssl=true"), ("ConnectionStrings:plain", "a:1"));

        HoldfastClientOptions all = ClientConfiguration.Read(file.GetSection("ConnectionStrings:kv"));
        HoldfastClientOptions plain = ClientConfiguration.Read(file.GetSection("ConnectionStrings:plain"));

        Assert.Equal([new("a", 1), new("b", 8000)], all.Endpoints);
        Assert.Equal(("ada", "s3cret==", true), (all.User, all.Secret, all.UseTls));
        Assert.Equal([new("a", 1)], plain.Endpoints);
        Assert.Equal((null, null, false), (plain.User, plain.Secret, plain.UseTls));
    }

    [Fact]
    public async Task A_host_has_a_client_by_the_name_of_a_connection_string()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:kv"] = node.Options.Endpoints[0].ToString();
        builder.AddHoldfastClient("kv");
        using IHost host = builder.Build();
        await node.Client.PutAsync("named", "value");

        Assert.Equal("value", await host.Services.GetRequiredService<IHoldfastClient>().GetStringAsync("named"));
    }

    [Theory]
    [InlineData("Store", "user=ada", "Store has no address")]
    [InlineData("Store", "a:1,pasword=s3cret", "Store: 'pasword' is not a Holdfast client setting")]
    [InlineData("Store", "a:1,ssl=yes", "Store: ssl must be")]
    [InlineData("Store", "https://a:1", "Store: 'https://a:1'")]
    [InlineData("Store:Timeout", "00:00:05", "Store has no Endpoints")]
    [InlineData("Store:Endpoint", "a:1", "Store:Endpoint is not a Holdfast client setting")]
    [InlineData("Store:Endpoints", "https://a:1", "Store:Endpoints: 'https://a:1'")]
    [InlineData("Store:Timeout", "5s", "Store:Timeout is '5s'")]
    public void What_the_configuration_has_wrong_is_said_with_its_place(string key, string value, string reason)
    {
        IConfiguration section = Configuration((key, value)).GetSection("Store");
        using ServiceProvider services = new ServiceCollection().AddHoldfastClient(section).BuildServiceProvider();

        InvalidOperationException refusal = Assert.Throws<InvalidOperationException>(() => services.GetRequiredService<IHoldfastClient>());

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }
}
