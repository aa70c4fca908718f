using System.Collections.ObjectModel;
using Holdfast.Api;

namespace Holdfast.Rest.Json;

/// <summary>A list of a body, with a limit on its items: a body of countless small items is refused before they fill the memory.</summary>
public sealed class BoundedCollection<T> : Collection<T>
{
    /// <summary>An empty list, for the deserializer.</summary>
    public BoundedCollection()
    {
    }

    /// <summary>Wraps the items that a client sends. The server checks them.</summary>
    public BoundedCollection(IList<T> items)
        : base(items)
    {
    }

    /// <inheritdoc/>
    protected override void InsertItem(int index, T item)
    {
        if (index == Limits.MaxJsonItems)
        {
            throw new BodyException($"There are more than {Limits.MaxJsonItems} items.");
        }

        if (item is null)
        {
            throw new BodyException("An item is null.");
        }

        base.InsertItem(index, item);
    }
}
