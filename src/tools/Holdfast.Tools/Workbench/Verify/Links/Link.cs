namespace Holdfast.Workbench.Verify.Links;

/// <summary>One direction of the connection between two nodes, which can be cut or delayed.</summary>
internal sealed class Link
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(10);

    private volatile bool _isCut;
    private volatile int _delayMs;

    /// <summary>Whether nothing passes. What was sent meanwhile arrives late, once something does, as TCP has it.</summary>
    public bool IsCut
    {
        get => _isCut;
        set => _isCut = value;
    }

    /// <summary>How much longer everything takes, in ms.</summary>
    public int DelayMs
    {
        get => _delayMs;
        set => _delayMs = value;
    }

    /// <summary>Waits until something passes.</summary>
    public async Task PassAsync(CancellationToken cancellationToken)
    {
        while (_isCut)
        {
            await Task.Delay(Look, cancellationToken);
        }
    }
}
