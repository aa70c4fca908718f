using Holdfast.Api;
using Holdfast.Client;

namespace Holdfast.Transfer.Files;

/// <summary>Finds the pending entries of a stream that were deleted or trimmed. No Redis command can make those pending.</summary>
internal sealed class DeletedPendingEntries
{
    // The entries of the current stream, which come first and in order.
    private readonly List<StreamId> _entries = [];

    /// <summary>Takes the next key or part of a key, and returns whether it has such an entry.</summary>
    public bool AreIn(ListItem item)
    {
        if (item.From == 0)
        {
            _entries.Clear();
        }

        bool found = false;
        for (var reader = new EditReader(item.Value); item.Type == KeyType.Stream && reader.TryRead(out EditItem step);)
        {
            if (StreamItem.TryRead(step, out StreamItem part) && part.Part == StreamPart.Entry)
            {
                _entries.Add(part.Id);
            }

            found |= part.Part == StreamPart.Pending && _entries.BinarySearch(part.Id) < 0;
        }

        return found;
    }
}
