using Holdfast.Api;
using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Standby.Applying;

/// <summary>Lists the spaces of a cluster. The nodes' reports have them too, but may lack the newest.</summary>
internal static class StoredSpaces
{
    public static async Task<List<SpaceName>> ListAsync(ClusterCalls calls, CancellationToken cancellation)
    {
        byte[] end = KeyRange.EndOfPrefix(SpaceName.Prefix);
        List<SpaceName> spaces = [];
        var walk = new KeyWalk(calls, ListPlace.At(SpaceName.Prefix.ToArray()));
        while (walk.NextPasses() is [_, ..] passes)
        {
            spaces.AddRange((await Task.WhenAll(passes.Select(ListAsync))).SelectMany(static found => found));
        }

        return spaces;

        async Task<List<SpaceName>> ListAsync(KeyWalk.Pass pass)
        {
            List<SpaceName> found = [];
            ListPlace? next = pass.Start;
            while (next is { } place
                && await pass.ReadAsync(place, at => at.ToRequest() with { Value = end, Argument = 1 }, cancellation) is { } page)
            {
                next = Read(page, pass, found);
            }

            pass.Finish();
            return found;
        }
    }

    private static ListPlace? Read(byte[] page, KeyWalk.Pass pass, List<SpaceName> found)
    {
        Reply reply = ClusterCalls.ReplyOf(page);
        ReadOnlySpan<byte> items = reply.Payload;
        if (reply.Number == 0 || !PageItem.TryRead(ref items, out PageItem item))
        {
            // A page that has only skipped keys holds the next key instead.
            return (reply.Flags & ReplyFlags.More) == ReplyFlags.None ? null : ListPlace.At(reply.Payload.ToArray());
        }

        if (item.Type == KeyType.Space && pass.Includes(item.Key) && SpaceName.OfKey(item.Key) is { } space)
        {
            found.Add(space);
        }

        return ListPlace.After(item.Key.ToArray());
    }
}
