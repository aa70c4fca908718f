using System.Diagnostics;
using Holdfast.Access;
using Holdfast.Net.Linux;
using Holdfast.Resp;

namespace Holdfast.Server.Hosting;

/// <summary>The machine's time, as front ends ask for it.</summary>
internal sealed class SystemClock : IRespClock, IAccessClock
{
    /// <inheritdoc/>
    public long UnixTimeMicroseconds => (DateTime.UtcNow - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    /// <inheritdoc/>
    public long UnixMs => UnixTimeMicroseconds / 1000;

    /// <inheritdoc/>
    public long MonotonicMicros => Stopwatch.GetTimestamp() / (Stopwatch.Frequency / 1_000_000);

    /// <inheritdoc cref="IRespClock.MonotonicMs"/>
    public long MonotonicMs => MonotonicMicros / 1000;

    /// <inheritdoc/>
    public bool MeasuresCpuTime => true;

    /// <inheritdoc/>
    public long ThreadCpuMicros => ThreadClock.CpuMicros;
}
