using Holdfast.Api;

namespace Holdfast.Client;

/// <summary>A step of what was done to a list, set, sorted set, hash or stream. Immutable.</summary>
public sealed class WatchEdit
{
    private readonly KeyType _type;

    private WatchEdit(KeyType type, in EditItem item) =>
        (_type, Step, Index, Count, Name, Value) = (type, item.Step, item.Index, item.Count, item.Name.ToArray(), item.Value.ToArray());

    /// <summary>What was done, and which of the rest it has.</summary>
    public EditStep Step { get; }

    /// <summary>The index of the first element concerned.</summary>
    public long Index { get; }

    /// <summary>How many elements were removed.</summary>
    public long Count { get; }

    /// <summary>When the field expires, for the step <see cref="EditStep.Deadline"/>; otherwise null.</summary>
    public DateTimeOffset? Deadline =>
        Step == EditStep.Deadline ? DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(Index, EditLog.MaxFieldDeadlineMs)) : null;

    /// <summary>The field or member.</summary>
    public ReadOnlyMemory<byte> Name { get; }

    /// <summary>The element or value; of a member of a sorted set its score, as a little-endian f64.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>
    /// Of a stream, the entry, group, consumer or pending entry that the step is about; of one that was removed, only what names it. Its <see cref="StreamItem.Part"/> is
    /// <see cref="StreamPart.None"/> for other types, and for steps that are about no item.
    /// </summary>
    public StreamItem ToStreamItem() =>
        _type == KeyType.Stream && StreamItem.TryRead(new EditItem { Step = Step, Name = Name.Span, Value = Value.Span }, out StreamItem item) ? item : default;

    /// <summary>The steps of an <see cref="EditLog"/> that mean something to who watches.</summary>
    internal static IReadOnlyList<WatchEdit> ListOf(ReadOnlySpan<byte> log)
    {
        var edits = new List<WatchEdit>();
        var reader = new EditReader(log);
        while (reader.TryRead(out EditItem item))
        {
            // The items of a document, and of any later type, are its internal layout.
            if (reader.Type > KeyType.Space && item.Step is not (EditStep.Clear or EditStep.Enlarge))
            {
                edits.Add(new WatchEdit(reader.Type, new EditItem { Step = EditStep.Untold }));
                break;
            }

            if (item.Step != EditStep.Enlarge)
            {
                edits.Add(new WatchEdit(reader.Type, item));
            }
        }

        return edits;
    }
}
