namespace Holdfast.EtcdWatch;

/// <summary>A request that waits in its stream.</summary>
internal abstract record StreamRequest
{
    /// <summary>The read of the header that must finish first; zero for none.</summary>
    public long Round { get; init; }

    public sealed record Create(WatchSpec Spec) : StreamRequest;

    public sealed record Refuse(string Reason) : StreamRequest;

    public sealed record Cancel(long Id) : StreamRequest;

    public sealed record Progress : StreamRequest;
}
