using System.Collections.Concurrent;
using System.Diagnostics;
using Grpc.Core;

namespace Holdfast.Etcd;

/// <summary>Counts a node's calls on one space. Thread-safe.</summary>
internal sealed class CallCounts
{
    private readonly ConcurrentDictionary<EtcdMethod, MethodCounts> _methods = new();
    private long _failedWrites;

    /// <summary>The methods that have been called.</summary>
    public IReadOnlyDictionary<EtcdMethod, MethodCounts> Methods => _methods;

    /// <summary>The writes that found no leader, or whose result did not arrive in time.</summary>
    public long FailedWrites => Interlocked.Read(ref _failedWrites);

    /// <summary>Counts a call, whether or not it will be admitted.</summary>
    public CountedCall Start(EtcdMethod method) => _methods.GetOrAdd(method, static _ => new MethodCounts()).Start();

    public void CountFailedWrite() => Interlocked.Increment(ref _failedWrites);
}

/// <summary>A call that has started. The default value counts nothing.</summary>
internal readonly struct CountedCall(MethodCounts? counts, long startedAt)
{
    public void End(StatusCode code) => counts?.End(code, Stopwatch.GetElapsedTime(startedAt));
}

/// <summary>The calls of one method, by result and by duration. Thread-safe.</summary>
internal sealed class MethodCounts
{
    private readonly long[] _byCode = new long[(int)StatusCode.Unauthenticated + 1];
    private readonly long[] _byDuration = new long[BucketSeconds.Count + 1];
    private long _started;
    private long _totalTicks;

    /// <summary>The upper bounds of etcd's histogram. One more bucket holds all longer calls.</summary>
    public static IReadOnlyList<double> BucketSeconds { get; } = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    public long Started => Interlocked.Read(ref _started);

    /// <summary>The calls that ended with an error, apart from those that their clients canceled.</summary>
    public long Failures => _byCode.Skip((int)StatusCode.Cancelled + 1).Sum();

    public TimeSpan TotalTime => new(Interlocked.Read(ref _totalTicks));

    public long EndedWith(StatusCode code) => Interlocked.Read(ref _byCode[(int)code]);

    public long InBucket(int index) => Interlocked.Read(ref _byDuration[index]);

    public CountedCall Start()
    {
        Interlocked.Increment(ref _started);
        return new CountedCall(this, Stopwatch.GetTimestamp());
    }

    public void End(StatusCode code, TimeSpan time)
    {
        int bucket = 0;
        while (bucket < BucketSeconds.Count && time.TotalSeconds > BucketSeconds[bucket])
        {
            bucket++;
        }

        Interlocked.Increment(ref _byCode[(int)code]);
        Interlocked.Increment(ref _byDuration[bucket]);
        Interlocked.Add(ref _totalTicks, time.Ticks);
    }
}
