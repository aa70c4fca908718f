using Holdfast.Consensus;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>How far writers are ahead of their allowed rate: a leaky bucket.</summary>
internal sealed class WriteDebt(RaftClock clock)
{
    private double _bytes;
    private long _updatedMicros;

    /// <summary>The allowed rate, or null if there is no limit.</summary>
    public double? BytesPerSecond { get; private set; }

    /// <summary>How long the debt takes to pay at the current rate.</summary>
    public double Seconds => BytesPerSecond is { } rate ? Bytes / rate : 0;

    public double Bytes => BytesPerSecond is { } rate ? Math.Max(0, _bytes - (rate * (clock.Micros - _updatedMicros) / 1e6)) : 0;

    /// <summary>Changes the rate from now on. Null cancels the debt.</summary>
    public void SetRate(double? bytesPerSecond) => (_bytes, _updatedMicros, BytesPerSecond) = (Bytes, clock.Micros, bytesPerSecond);

    public void Add(int bytes) => (_bytes, _updatedMicros) = (Bytes + bytes, clock.Micros);
}
