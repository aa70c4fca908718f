using System.Runtime.InteropServices;
using Holdfast.Api;

namespace Holdfast.Runtime.Data.Backpressure;

/// <summary>The <see cref="PostponedReads"/> of one session, in order. A forwarding node's session has those of many clients.</summary>
internal sealed class SessionReads
{
    private readonly Queue<PostponedRead> _reads = new();
    private readonly Dictionary<ushort, int> _countByClient = [];

    public int Count => _reads.Count;

    /// <summary>The oldest read. There must be one.</summary>
    public PostponedRead First => _reads.Peek();

    /// <summary>The bytes of short replies that have passed since the session last had room.</summary>
    public long PassedBytes { get; set; }

    public bool Has(ushort client) => _countByClient.ContainsKey(client);

    public bool Has(ushort client, IReadSource source) => Has(client) && _reads.Any(read => read.IsOf(client, source));

    public int CountOf(Predicate<Operation> match) => _reads.Count(read => match(read.Request.Operation));

    public void Add(in PostponedRead read)
    {
        _reads.Enqueue(read);
        CollectionsMarshal.GetValueRefOrAddDefault(_countByClient, read.Client, out _)++;
    }

    public PostponedRead Take()
    {
        PostponedRead read = _reads.Dequeue();
        if (--_countByClient[read.Client] == 0)
        {
            _countByClient.Remove(read.Client);
        }

        return read;
    }
}
