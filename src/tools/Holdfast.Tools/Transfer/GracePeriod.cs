namespace Holdfast.Transfer;

/// <summary>A token that is cancelled a few seconds after another, for writes that should not stop halfway.</summary>
internal sealed class GracePeriod : IDisposable
{
    /// <summary>How long an interrupted transfer may take to finish a write, or to delete a key that it left incomplete.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _late = new();
    private readonly CancellationTokenRegistration _registration;

    public GracePeriod(CancellationToken cancellationToken) => _registration = cancellationToken.Register(() => _late.CancelAfter(Length));

    public CancellationToken Token => _late.Token;

    public void Dispose()
    {
        _registration.Dispose();
        _late.Dispose();
    }
}
