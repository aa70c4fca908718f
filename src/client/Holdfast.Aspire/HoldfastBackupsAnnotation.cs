using Aspire.Hosting.ApplicationModel;

namespace Aspire.Hosting;

/// <summary>Where a node's backups go.</summary>
/// <param name="Place">An absolute folder of this machine, or <c>s3://bucket/folder</c>.</param>
/// <param name="IsFolder">Whether it is a folder.</param>
internal sealed record HoldfastBackupsAnnotation(string Place, bool IsFolder) : IResourceAnnotation;
