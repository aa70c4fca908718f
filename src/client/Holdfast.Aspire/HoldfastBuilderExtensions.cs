using System.Reflection;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>Adds Holdfast to the model of an Aspire application.</summary>
public static class HoldfastBuilderExtensions
{
    private const string Image = "holdfast";
    private const int ContainerPort = 8000;

    // Each version of this package starts the program of the same version.
    private static readonly string Tag = typeof(HoldfastBuilderExtensions).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    /// <summary>Adds a node of Holdfast, which is a cluster by itself, as a container of the image <c>holdfast</c>.</summary>
    /// <remarks>
    /// On the developer's machine nobody has to log in unless a secret is given. What is published always has one.
    /// <example>
    /// <code lang="csharp">
    /// var kv = builder.AddHoldfast("kv").WithDataVolume();
    /// builder.AddProject&lt;Projects.Shop&gt;("shop").WithReference(kv).WaitFor(kv);
    /// </code>
    /// In the shop: <c>builder.AddHoldfastClient("kv")</c> of <c>Holdfast.Extensions</c>, or <c>builder.AddRedisClient("kv")</c>.
    /// </example>
    /// </remarks>
    /// <param name="builder">The application.</param>
    /// <param name="name">The name, which is also that of the connection string.</param>
    /// <param name="port">The port on this machine; null takes a free one.</param>
    /// <param name="secret">The secret of the user <c>admin</c>, of 32 characters or more. Without commas, so that a connection string can hold it.</param>
    public static IResourceBuilder<HoldfastResource> AddHoldfast(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null, IResourceBuilder<ParameterResource>? secret = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ParameterResource? login = secret?.Resource ?? (builder.ExecutionContext.IsPublishMode
            ? ParameterResourceBuilderExtensions.CreateGeneratedParameter(
                builder, $"{name}-secret", secret: true, new GenerateParameterDefault { MinLength = 32, Special = false })
            : null);
        var node = new HoldfastResource(name, login);

        string check = $"{name}_ready";
        builder.Services.AddHealthChecks().Add(new HealthCheckRegistration(check, new HoldfastHealthCheck(node), failureStatus: null, tags: null));

        return builder.AddResource(node)
            .WithImage(Image, Tag)
            .WithHttpEndpoint(port, ContainerPort, HoldfastResource.EndpointName)
            // What stands before a published node must let the other protocols through.
            .WithEndpoint(HoldfastResource.EndpointName, static endpoint => endpoint.Transport = "tcp")
            .WithUrlForEndpoint(HoldfastResource.EndpointName, static url => url.DisplayText = "Console")
            .WithHealthCheck(check)
            .WithArgs(context => HoldfastCommandLine.Add(node, builder.AppHostDirectory, context.Args))
            .WithEnvironment(context =>
            {
                if (node.SecretParameter is not null)
                {
                    context.EnvironmentVariables["HOLDFAST_ADMIN_SECRET"] = node.SecretParameter;
                }
            });
    }

    /// <summary>Keeps the data in a volume, so that it outlives the container.</summary>
    /// <param name="builder">The node.</param>
    /// <param name="name">The name of the volume; null makes one from those of the application and the node.</param>
    public static IResourceBuilder<HoldfastResource> WithDataVolume(this IResourceBuilder<HoldfastResource> builder, string? name = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithVolume(name ?? VolumeNameGenerator.Generate(builder, "data"), HoldfastCommandLine.ContainerData);
    }

    /// <summary>Keeps the data in a directory of this machine. On Linux it has to belong to the user 1654, as whom the container runs.</summary>
    /// <param name="builder">The node.</param>
    /// <param name="source">The directory, from that of the app host on.</param>
    public static IResourceBuilder<HoldfastResource> WithDataBindMount(this IResourceBuilder<HoldfastResource> builder, string source)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithBindMount(source, HoldfastCommandLine.ContainerData);
    }

    /// <summary>Backs the node up, all the time.</summary>
    /// <param name="builder">The node.</param>
    /// <param name="place">
    /// <c>s3://bucket/folder</c>, with the variables that AWS' tools read given by <c>WithEnvironment</c>; or a directory of this machine, to which the same applies as to
    /// <see cref="WithDataBindMount"/>.
    /// </param>
    public static IResourceBuilder<HoldfastResource> WithBackups(this IResourceBuilder<HoldfastResource> builder, string place)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrWhiteSpace(place);
        if (place.Contains("://", StringComparison.Ordinal))
        {
            return builder.WithAnnotation(new HoldfastBackupsAnnotation(place, IsFolder: false), ResourceAnnotationMutationBehavior.Replace);
        }

        string folder = Path.GetFullPath(place, builder.ApplicationBuilder.AppHostDirectory);
        return builder.WithAnnotation(new HoldfastBackupsAnnotation(folder, IsFolder: true), ResourceAnnotationMutationBehavior.Replace)
            .WithBindMount(folder, HoldfastCommandLine.ContainerBackups);
    }

    /// <summary>
    /// Runs the node as a program of this machine, which needs no container engine. What is published is still a container. Call it after what is about the image.
    /// </summary>
    /// <remarks>Its data is in the directory of <see cref="WithDataBindMount"/>, else in <c>obj/holdfast</c> of the app host, and stays there.</remarks>
    /// <param name="builder">The node.</param>
    /// <param name="command">The program: a name that <c>PATH</c> leads to, as after <c>dotnet tool install --global Holdfast</c>, or a path.</param>
    public static IResourceBuilder<HoldfastResource> RunAsTool(this IResourceBuilder<HoldfastResource> builder, string command = "holdfast")
    {
        ArgumentNullException.ThrowIfNull(builder);
        IDistributedApplicationBuilder application = builder.ApplicationBuilder;
        HoldfastResource node = builder.Resource;
        if (application.ExecutionContext.IsPublishMode || !application.Resources.Remove(node))
        {
            return builder;
        }

        foreach (ContainerImageAnnotation image in node.Annotations.OfType<ContainerImageAnnotation>().ToArray())
        {
            node.Annotations.Remove(image);
        }

        // The port of the container may be taken on this machine.
        builder.WithEndpoint(HoldfastResource.EndpointName, static endpoint => endpoint.TargetPort = null);
        application.AddResource(new HoldfastToolResource(node, command, application.AppHostDirectory));
        return builder;
    }
}
