using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Runtime.Peers.Liveness;

/// <summary>Chooses the shortest election timeout: the configured one, or more while the cluster is slow (docs/adr/0068).</summary>
internal sealed class ElectionTimeoutPolicy(int configuredMs)
{
    /// <summary>Timers then run for up to 4 s, which is still less than the default timeout of a request.</summary>
    private const int DefaultLimitMs = 2_400;

    /// <summary>A candidate waits for two round trips and two syncs. The rest allows for jitter and for a retransmitted packet.</summary>
    private const int RoundTrips = 5;

    private const int Syncs = 3;
    private const int StepMs = 100;

    /// <summary>One or two pauses can be chance. They should not slow down the next failover.</summary>
    private const int FalseAlarmsToRaise = 3;

    /// <summary>Nodes don't exchange their heartbeat intervals, so a long one looks like a pause.</summary>
    private const string LateHeartbeats = "heartbeats keep arriving late: other nodes pause, or their --heartbeat-interval is too long";

    private const long HoldMicros = 10_000_000;
    private const long HoldAfterTroubleMicros = 30_000_000;

    private long _holdUntilMicros;
    private long _troubleMicros;
    private int _falseAlarms;

    public ElectionTimeoutView Current { get; private set; } = new(configuredMs, Reason: null);

    /// <summary>The timeout is never raised beyond this.</summary>
    public int LimitMs { get; } = Math.Max(DefaultLimitMs, 2 * configuredMs);

    /// <summary>Call it once a second.</summary>
    /// <param name="nowMicros">The time.</param>
    /// <param name="roundTripMicros">The recent round-trip time.</param>
    /// <param name="syncMicros">The recent duration of a log sync.</param>
    /// <param name="electionsFail">Whether a group has started a third election in a row since the last call.</param>
    /// <param name="hadFalseAlarm">Whether a node for which a timeout expired has turned out to be alive since the last call.</param>
    public void Update(long nowMicros, long roundTripMicros, long syncMicros, bool electionsFail, bool hadFalseAlarm)
    {
        long neededMs = ((RoundTrips * roundTripMicros) + (Syncs * syncMicros)) / 1_000;
        int wantedMs = neededMs <= configuredMs ? configuredMs : (int)Math.Min((neededMs + StepMs - 1) / StepMs * StepMs, LimitMs);
        if (wantedMs > configuredMs && wantedMs >= Current.Milliseconds)
        {
            Hold(nowMicros + HoldMicros);
            Set(wantedMs, string.Create(
                CultureInfo.InvariantCulture, $"round trips take {roundTripMicros / 1_000} ms and log syncs {syncMicros / 1_000} ms"));
        }

        if (nowMicros - _troubleMicros >= HoldAfterTroubleMicros && Current.Milliseconds <= wantedMs)
        {
            _falseAlarms = 0;
        }

        if (electionsFail || hadFalseAlarm)
        {
            _troubleMicros = nowMicros;
            Hold(nowMicros + HoldAfterTroubleMicros);
            _falseAlarms += hadFalseAlarm ? 1 : 0;
            if (electionsFail || _falseAlarms >= FalseAlarmsToRaise)
            {
                Set(Math.Min(2 * Current.Milliseconds, LimitMs), electionsFail ? "elections keep failing" : LateHeartbeats);
            }
        }

        if (nowMicros >= _holdUntilMicros)
        {
            Set(Math.Max(wantedMs, Current.Milliseconds / 2 / StepMs * StepMs), "conditions have improved");
            Hold(nowMicros + HoldMicros);
        }
    }

    private void Hold(long untilMicros) => _holdUntilMicros = Math.Max(_holdUntilMicros, untilMicros);

    private void Set(int milliseconds, string reason) =>
        Current = milliseconds == Current.Milliseconds ? Current : new ElectionTimeoutView(milliseconds, reason);
}
