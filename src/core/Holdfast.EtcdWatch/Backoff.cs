namespace Holdfast.EtcdWatch;

/// <summary>When a repeated call may be sent again, and since when it has been failing.</summary>
internal sealed class Backoff
{
    public const uint MinPauseMs = 100;

    public long RetryAtMs { get; private set; }

    public long? FailingSinceMs { get; private set; }

    public void Succeed(long nowMs, uint pauseMs) => (RetryAtMs, FailingSinceMs) = (nowMs + pauseMs, null);

    /// <summary>Records a fault, and returns for how long calls have failed. A poll's intended wait does not count.</summary>
    public long Fail(WatchCall call, long nowMs, uint pauseMs)
    {
        RetryAtMs = nowMs + Math.Max(pauseMs, MinPauseMs);
        FailingSinceMs ??= Math.Min(nowMs, call.SentMs + call.WaitMs);
        return nowMs - FailingSinceMs.Value;
    }

    public void Reset() => (RetryAtMs, FailingSinceMs) = (0, null);
}
