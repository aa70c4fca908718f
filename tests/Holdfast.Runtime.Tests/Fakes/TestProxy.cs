using Holdfast.Primitives;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>One process of a proxy.</summary>
internal sealed class TestProxy : TestMachine
{
    public TestProxy(
        TestNetwork network, string address, string join, ulong seed, long nowMicros, Func<EngineOptions, EngineOptions>? change = null)
        : base(network, address)
    {
        var options = new EngineOptions { Self = default, Address = address, Peers = [join], ProvesPeers = true };
        Engine = new ProxyEngine(change?.Invoke(options) ?? options, this, new SeededRandom(seed), nowMicros);
    }

    public override ProxyEngine Engine { get; }

    /// <summary>What it waits for; null when it serves.</summary>
    public string? WaitingFor => Engine.BuildView().WaitingFor;

    /// <inheritdoc cref="TestNode.TakesOneTurn"/>
    public bool TakesOneTurn { get; set; }

    public override void Receive(ReadOnlySpan<byte> frame, long nowMicros)
    {
        Engine.SetTime(nowMicros);
        Engine.Receive(frame);
    }

    public void Step(long nowMicros)
    {
        Engine.Tick(nowMicros);
        do
        {
            Engine.Flush();
        }
        while (Engine.HasWork && !TakesOneTurn);
    }
}
