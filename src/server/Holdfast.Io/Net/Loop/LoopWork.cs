namespace Holdfast.Net.Loop;

/// <summary>Work for a loop that is rare enough to be a closure.</summary>
public sealed class LoopWork(Action work) : ILoopWork
{
    /// <inheritdoc/>
    public void Execute() => work();
}
