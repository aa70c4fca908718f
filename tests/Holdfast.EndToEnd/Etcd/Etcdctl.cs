using System.Text.Json;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Etcd;

/// <summary>Runs etcd's command-line client with fixed connection flags.</summary>
internal sealed class Etcdctl(string endpoints, params string[] flags)
{
    public const string Program = "etcdctl";

    /// <summary>Connects to the given nodes, or to all.</summary>
    public static Etcdctl For(Cluster cluster, params int[] ids) => new(cluster.EtcdEndpoints(ids));

    public Task<Ended> RunAsync(string[] arguments, string? input = null) => Tool.RunAsync(Program, With(arguments), input);

    /// <summary>The output of a command that must succeed.</summary>
    public async Task<string[]> LinesAsync(params string[] arguments) => (await RunAsync(arguments)).Succeeded().Lines;

    public async Task<JsonElement> JsonAsync(params string[] arguments) =>
        JsonElement.Parse((await RunAsync(["--write-out=json", .. arguments])).Succeeded().Out);

    /// <summary>The error output of a command that must fail.</summary>
    public async Task<string> ErrorAsync(params string[] arguments)
    {
        Ended ended = await RunAsync(arguments);
        Assert.True(ended.Status != 0, $"etcdctl {string.Join(' ', arguments)} succeeded: {ended.Out}");
        return ended.Error;
    }

    /// <summary>Returns the revision of the put.</summary>
    public async Task<long> PutAsync(string key, string value) =>
        (await JsonAsync("put", key, value)).GetProperty("header").GetProperty("revision").GetInt64();

    /// <summary>Retries a put through an election, so it may be applied more than once.</summary>
    public Task PutWithRetriesAsync(string key, string value) =>
        Patience.UntilAsync($"{key} is written", async () => (await RunAsync(["put", key, value])).Status == 0);

    /// <summary>Starts a command that runs until it is stopped, such as <c>watch</c>.</summary>
    public NodeProcess Start(params string[] arguments) => NodeProcess.Run([Program, .. With(arguments)]);

    private string[] With(string[] arguments) =>
        [$"--endpoints={endpoints}", "--dial-timeout=30s", "--command-timeout=30s", .. flags, .. arguments];
}
