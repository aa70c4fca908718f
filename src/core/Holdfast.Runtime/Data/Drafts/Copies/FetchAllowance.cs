namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>
/// Counts the data that one attempt fetches, and sends requests only while their replies are expected to fit
/// <see cref="RoundLimits.FetchedBytes"/>. A script that can never fit therefore transfers little more than that limit.
/// </summary>
/// <param name="limitBytes">The limit.</param>
/// <param name="maxSmallBytes">The size of the largest small key.</param>
internal sealed class FetchAllowance(long limitBytes, int maxSmallBytes)
{
    private const int FirstLargeRequests = 4;

    private readonly Replies _small = new(maxSmallBytes);
    private readonly Replies _large = new(limitBytes / FirstLargeRequests);

    /// <summary>The bytes that have arrived, or are known to follow.</summary>
    public long Bytes { get; set; }

    /// <summary>Whether more has arrived than fits.</summary>
    public bool IsExceeded => Bytes > limitBytes;

    /// <summary>Starts a request for data of unknown size. False if it must wait for earlier replies.</summary>
    public bool TryStart(bool isLarge)
    {
        Replies replies = isLarge ? _large : _small;
        bool fits = _small.Open + _large.Open == 0 || Bytes + _small.OpenBytes + _large.OpenBytes + replies.MeanBytes <= limitBytes;
        replies.Open += fits ? 1 : 0;
        return fits;
    }

    /// <summary>A request from <see cref="TryStart"/> has a reply of this size.</summary>
    public void End(bool isLarge, int bytes) => (isLarge ? _large : _small).Add(bytes);

    // The first guess counts as one reply, so the number of requests in flight doubles while the real ones are small.
    private sealed class Replies(long guessedBytes)
    {
        private long _bytes = guessedBytes;
        private long _count = 1;

        public int Open { get; set; }

        public long MeanBytes => _bytes / _count;

        public long OpenBytes => Open * MeanBytes;

        public void Add(int bytes) => (Open, _count, _bytes) = (Open - 1, _count + 1, _bytes + bytes);
    }
}
