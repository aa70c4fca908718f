namespace Aspire.Hosting.ApplicationModel;

/// <summary>Runs what a <see cref="HoldfastResource"/> describes as a program of this machine. Both have the same annotations, so references to either hold.</summary>
internal sealed class HoldfastToolResource(HoldfastResource node, string command, string workingDirectory)
    : ExecutableResource(node.Name, command, workingDirectory), IResourceWithConnectionString
{
    /// <inheritdoc/>
    public override ResourceAnnotationCollection Annotations { get; } = node.Annotations;

    /// <inheritdoc/>
    public ReferenceExpression ConnectionStringExpression => node.ConnectionStringExpression;

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties() =>
        ((IResourceWithConnectionString)node).GetConnectionProperties();
}
