using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds Holdfast to a host by the name of a connection string.</summary>
public static class HoldfastHostBuilderExtensions
{
    /// <summary>
    /// Adds an <see cref="Holdfast.Client.IHoldfastClient"/> for the whole process, of the cluster that <c>ConnectionStrings:NAME</c> leads to. Aspire sets that
    /// with <c>WithReference</c>.
    /// </summary>
    /// <param name="builder">The host.</param>
    /// <param name="connectionName">
    /// The name of the connection string, which is read when the client is first asked for:
    /// <c>HOST:PORT[,HOST:PORT...][,user=NAME][,password=SECRET][,ssl=true]</c>.
    /// </param>
    public static IHostApplicationBuilder AddHoldfastClient(this IHostApplicationBuilder builder, string connectionName)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddHoldfastClient(builder.Configuration.GetSection(ConfigurationPath.Combine("ConnectionStrings", connectionName)));
        return builder;
    }
}
