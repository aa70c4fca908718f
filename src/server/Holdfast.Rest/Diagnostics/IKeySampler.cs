using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>A key of the sample, which stands for <paramref name="Weight"/> keys.</summary>
internal readonly record struct SampledKey(byte[] Key, KeyType Type, long Elements, ulong TimeToLiveMs, double Weight = 1);

/// <summary>Decides which pages of key names to read, and picks the keys to measure.</summary>
internal interface IKeySampler
{
    /// <summary>Whether the sample is complete.</summary>
    bool IsDone { get; }

    /// <summary>The number of keys that the sample is drawn from. It is final before the first key is picked.</summary>
    long TotalKeys { get; }

    /// <summary>The request for the next page. It is a stale read, which needs no round of heartbeats.</summary>
    Request NextRequest(SlotLayout layout);

    /// <summary>Takes the reply, and adds the keys whose weight is now known to <paramref name="sample"/>.</summary>
    void Take(in Reply reply, List<SampledKey> sample);
}
