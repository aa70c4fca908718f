using System.Globalization;
using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Simulation;

/// <summary>All keys of a site, as one atomic read returned them.</summary>
/// <param name="ReadAt">When the read began.</param>
/// <param name="Logs">The ids in each of <see cref="SiteWrite.Logs"/>.</param>
/// <param name="Lease">The ids in <see cref="SiteWrite.Lease"/>.</param>
/// <param name="Balances">The value of each of <see cref="SiteWrite.Accounts"/>.</param>
internal sealed record SiteState(long ReadAt, int[][] Logs, int[] Lease, long[] Balances)
{
    public static Request CreateRequest()
    {
        var batch = new BatchBuilder();
        foreach (byte[] key in SiteWrite.Logs.Append(SiteWrite.Lease))
        {
            byte[] range = CallBodies.Of(Function.LRange, key, "0"u8.ToArray(), "-1"u8.ToArray());
            batch.Add(new Request { Operation = Operation.Query, Key = key, Value = range });
        }

        foreach (byte[] key in SiteWrite.Accounts)
        {
            batch.Add(new Request { Operation = Operation.Get, Key = key });
        }

        return batch.ToRequest(SiteWrite.Lease, anySlot: true);
    }

    public static SiteState Decode(long readAt, ReadOnlySpan<byte> items)
    {
        List<int[]> lists = [];
        List<long> balances = [];
        while (BatchItem.TryRead(ref items, out BatchItem item))
        {
            if (lists.Count <= SiteWrite.Logs.Length)
            {
                lists.Add(DecodeList(item.Payload));
            }
            else
            {
                balances.Add(item.Payload.IsEmpty ? 0 : long.Parse(item.Payload, CultureInfo.InvariantCulture));
            }
        }

        return new SiteState(readAt, [.. lists[..^1]], lists[^1], [.. balances]);
    }

    public bool HasSameWrites(SiteState other) => Logs.Zip(other.Logs).All(static both => both.First.SequenceEqual(both.Second));

    private static int[] DecodeList(ReadOnlySpan<byte> result)
    {
        List<int> ids = [];
        for (var reader = new ResultReader(result); reader.TryRead(out ResultNode node);)
        {
            if (!node.Bytes.IsEmpty)
            {
                ids.Add(int.Parse(node.Bytes, CultureInfo.InvariantCulture));
            }
        }

        return [.. ids];
    }
}
