using System.Globalization;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>
/// The keys that were copied at a later revision than the copy has reached, so that their changes up to that revision must be skipped.
/// They are stored in a hash on the target, which is updated together with the data. Not thread-safe.
/// </summary>
/// <param name="hash">The key of that hash.</param>
internal sealed class KeysAhead(byte[] hash)
{
    private readonly Dictionary<byte[], (uint Partition, ulong Revision)> _keys = new(BytesComparer.Instance);
    private readonly Dictionary<uint, PriorityQueue<byte[], ulong>> _byRevision = [];

    public int Count => _keys.Count;

    /// <summary>The keys that were begun to be written, and may lack a part.</summary>
    public IEnumerable<byte[]> Unfinished => _keys.Where(key => key.Value.Revision == 0).Select(key => key.Key);

    /// <summary>Takes a field of the hash as it was found.</summary>
    public void Load(byte[] key, string text)
    {
        string[] words = text.Split(' ');
        Note(key, uint.Parse(words[0], CultureInfo.InvariantCulture), ulong.Parse(words[1], CultureInfo.InvariantCulture));
    }

    /// <summary>Whether a key has a change already.</summary>
    public bool Has(ReadOnlySpan<byte> key, ulong revision) =>
        _keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out (uint Partition, ulong Revision) ahead) && revision <= ahead.Revision;

    /// <summary>Notes which revision of a key is written; zero for a part of it.</summary>
    public KeyCommand Set(byte[] key, uint partition, ulong revision)
    {
        Note(key, partition, revision);
        return new KeyCommand(hash, 0, ["HSET", hash, key, Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{partition} {revision}"))]);
    }

    /// <summary>Forgets a key that is not there.</summary>
    public IEnumerable<KeyCommand> Forget(byte[] key) => _keys.Remove(key) ? [new KeyCommand(hash, 0, ["HDEL", hash, key])] : [];

    /// <summary>As <see cref="Forget"/>, also if the command that it returned for the key was never sent.</summary>
    public KeyCommand Remove(byte[] key)
    {
        _keys.Remove(key);
        return new KeyCommand(hash, 0, ["HDEL", hash, key]);
    }

    /// <summary>Forgets the keys that are not ahead any more.</summary>
    /// <param name="positions">The revision that the copy has got to in each partition.</param>
    public IEnumerable<KeyCommand> Prune(ulong[] positions)
    {
        foreach ((uint partition, PriorityQueue<byte[], ulong> keys) in _byRevision)
        {
            while (keys.TryPeek(out byte[]? key, out ulong revision) && revision <= positions.ElementAtOrDefault((int)partition))
            {
                keys.Dequeue();
                if (_keys.TryGetValue(key, out (uint Partition, ulong Revision) ahead) && ahead.Revision == revision)
                {
                    _keys.Remove(key);
                    yield return new KeyCommand(hash, 0, ["HDEL", hash, key]);
                }
            }
        }
    }

    private void Note(byte[] key, uint partition, ulong revision)
    {
        _keys[key] = (partition, revision);
        if (revision > 0)
        {
            if (!_byRevision.TryGetValue(partition, out PriorityQueue<byte[], ulong>? keys))
            {
                _byRevision.Add(partition, keys = new PriorityQueue<byte[], ulong>());
            }

            keys.Enqueue(key, revision);
        }
    }
}
