using Holdfast.Resp;

namespace Holdfast.Rest.Tests.Fakes;

internal sealed class StoppedClock : IRespClock
{
    public long UnixTimeMicroseconds => 1_700_000_000_000_000;

    public long MonotonicMs => 5_000;

    public long MonotonicMicros => 5_000_000;
}
