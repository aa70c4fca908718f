namespace Holdfast.Simulation;

/// <summary>The virtual time of a run, which all its worlds share.</summary>
internal sealed class Timeline(int traceCapacity)
{
    public EventQueue Events { get; } = new();

    public Trace Trace { get; } = new(traceCapacity);

    public long Now { get; set; }

    public Violation? Violation { get; set; }
}
