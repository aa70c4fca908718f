using Holdfast.Consensus;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>Brings the keys of entries into the cache together, before they are applied one by one.</summary>
internal static class EntryPrefetch
{
    /// <summary>Of up to <see cref="KeyPrefetch.Capacity"/> entries.</summary>
    public static void Prefetch(this KeyspaceState state, ReadOnlySpan<Entry> entries)
    {
        if (entries.Length > 1)
        {
            var keys = new KeyPrefetch(state);
            foreach (ref readonly Entry entry in entries)
            {
                if (entry.Kind == EntryKind.Command)
                {
                    keys.Add(entry.Data.Span);
                }
            }

            keys.Run();
        }
    }
}
