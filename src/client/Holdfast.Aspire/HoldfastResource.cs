namespace Aspire.Hosting.ApplicationModel;

/// <summary>A node of Holdfast in an application's model. It is a cluster by itself.</summary>
/// <param name="name">The name, which is also that of the connection string.</param>
/// <param name="secret">The secret of its user <c>admin</c>; null lets everybody in who reaches the node.</param>
public sealed class HoldfastResource(string name, ParameterResource? secret = null) : ContainerResource(name), IResourceWithConnectionString
{
    internal const string EndpointName = "http";

    /// <summary>The first user of a cluster that is given a secret.</summary>
    private const string User = "admin";

    /// <summary>The port that HTTP, the Redis protocol and .NET clients share.</summary>
    public EndpointReference PrimaryEndpoint => field ??= new(this, EndpointName);

    /// <summary>The secret of the user <c>admin</c>; null where nobody has to log in.</summary>
    public ParameterResource? SecretParameter { get; } = secret;

    /// <summary>
    /// What <c>AddHoldfastClient</c> and StackExchange.Redis both read: <c>HOST:PORT</c>, and with a secret <c>HOST:PORT,user=admin,password=SECRET</c>.
    /// </summary>
    public ReferenceExpression ConnectionStringExpression => SecretParameter is null
        ? ReferenceExpression.Create($"{PrimaryEndpoint.Property(EndpointProperty.HostAndPort)}")
        : ReferenceExpression.Create($"{PrimaryEndpoint.Property(EndpointProperty.HostAndPort)},user={User},password={SecretParameter}");

    /// <summary>Where Redis clients of other languages find it: <c>redis://HOST:PORT</c>, with user and secret if there is one.</summary>
    public ReferenceExpression UriExpression => SecretParameter is null
        ? ReferenceExpression.Create($"redis://{PrimaryEndpoint.Property(EndpointProperty.HostAndPort)}")
        : ReferenceExpression.Create($"redis://{User}:{SecretParameter:uri}@{PrimaryEndpoint.Property(EndpointProperty.HostAndPort)}");

    /// <summary>Where the HTTP API is: <c>http://HOST:PORT</c>.</summary>
    public ReferenceExpression HttpUriExpression => ReferenceExpression.Create($"http://{PrimaryEndpoint.Property(EndpointProperty.HostAndPort)}");

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties()
    {
        yield return new("Host", ReferenceExpression.Create($"{PrimaryEndpoint.Property(EndpointProperty.Host)}"));
        yield return new("Port", ReferenceExpression.Create($"{PrimaryEndpoint.Property(EndpointProperty.Port)}"));
        if (SecretParameter is not null)
        {
            yield return new("Username", ReferenceExpression.Create($"{User}"));
            yield return new("Password", ReferenceExpression.Create($"{SecretParameter}"));
        }

        yield return new("Uri", UriExpression);
        yield return new("HttpUri", HttpUriExpression);
    }
}
