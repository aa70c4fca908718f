using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Logging.Abstractions;

namespace Holdfast.Aspire.Tests;

/// <summary>App hosts as their programs make them, without a dashboard.</summary>
internal static class AppHost
{
    public static IDistributedApplicationBuilder Create(string operation = "run")
    {
        IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions
        {
            Args = operation == "run" ? [] : ["--operation", operation, "--step", "publish"],
            AssemblyName = typeof(AppHost).Assembly.GetName().Name,
            ProjectDirectory = Path.GetTempPath(),
            DisableDashboard = true,
        });
        builder.Configuration["ASPIRE_VERSION_CHECK_DISABLED"] = "true";
        builder.Configuration["DcpPublisher:DashboardPath"] = "none"; // It is asked for, though disabled.
        builder.Configuration["DcpPublisher:WaitForResourceCleanup"] = "true";
        builder.Configuration["ASPIRE_SERVICE_STARTUP_WATCH_TIMEOUT"] = "00:01:00"; // Other tests may keep the machine busy.
        return builder;
    }

    /// <summary>Does for a node what the orchestrator does when it starts it: a port for clients, and the one that the node itself listens on.</summary>
    public static void Allocate(IResource node, int port, int? ownPort = null)
    {
        EndpointAnnotation endpoint = node.Annotations.OfType<EndpointAnnotation>().Single();
        endpoint.AllocatedEndpoint = new AllocatedEndpoint(endpoint, "localhost", port, EndpointBindingMode.SingleAddress, $"{ownPort ?? endpoint.TargetPort}");
    }

    public static async Task<string[]> ArgumentsAsync(IResource node) => [.. (await ConfigurationAsync(node)).Arguments.Select(argument => argument.Value)];

    public static async Task<IReadOnlyDictionary<string, string>> EnvironmentAsync(IResource node) =>
        (await ConfigurationAsync(node)).EnvironmentVariables.ToDictionary();

    private static Task<IExecutionConfigurationResult> ConfigurationAsync(IResource node) => ExecutionConfigurationBuilder.Create(node)
        .WithArgumentsConfig().WithEnvironmentVariablesConfig()
        .BuildAsync(new DistributedApplicationExecutionContext(DistributedApplicationOperation.Run), NullLogger.Instance);
}
