using Holdfast.Primitives;
using Holdfast.Search;

namespace Holdfast.Keyspace;

/// <summary>
/// A query's own version of an index, which shares the blocks of the tree. The query indexes the keys in which it differs from the query's
/// instant, so no write has to wait for the index to catch up.
/// </summary>
internal sealed class IndexSnapshot(IndexTree tree, IndexTotals totals, (Slot Slot, byte[] Key)[] outdated) : IDisposable
{
    public IndexTree Tree => tree;

    public IndexTotals Totals { get; private set; } = totals;

    /// <summary>The <see cref="IndexWriter.FirstDeadlineMs"/> after <see cref="CatchUp"/>.</summary>
    public ulong? FirstDeadlineMs { get; private set; }

    /// <summary>Whether <see cref="CatchUp"/> is suspended.</summary>
    public bool IsCatchingUp { get; private set; }

    /// <summary>Makes it match the frozen keys of a host.</summary>
    /// <exception cref="SearchException">The host has lost those keys.</exception>
    public void CatchUp(IndexDefinition definition, IndexHost host, RecordStore store)
    {
        var writer = new IndexWriter(definition, tree, host, CallContext.WorkMemoryFor(store.Options.ReadResultLimit)) { Totals = Totals };
        IsCatchingUp = true;
        foreach ((Slot slot, byte[] key) in outdated)
        {
            Update(slot.Value, key);
        }

        while (writer.FindExpired(RequireTime()) is var (slot, key))
        {
            Update(slot, key);
        }

        (Totals, FirstDeadlineMs, IsCatchingUp) = (writer.Totals, writer.FirstDeadlineMs, false);

        void Update(ushort slot, byte[] key)
        {
            _ = writer.Read(slot, key, store.Elements.OrderOf(key), host.Open(slot, key));
            writer.Store();
        }

        // Lost keys read as absent, so this must follow the last update.
        ulong RequireTime() => host.FrozenTimeMs ?? throw SearchException.TooManyChanges();
    }

    public void Dispose() => tree.Dispose();
}
