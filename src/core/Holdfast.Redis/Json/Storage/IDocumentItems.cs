namespace Holdfast.Json;

/// <summary>The items of a document (<see cref="ItemLayout"/>), in the order of their bytes. An absent key has none.</summary>
public interface IItemReader
{
    long Count { get; }

    /// <summary>An item's key followed by its value. Valid until the next change.</summary>
    ReadOnlySpan<byte> this[long index] { get; }

    /// <summary>The index of the first item that starts with a prefix, or else of the first item after it.</summary>
    long IndexOf(scoped ReadOnlySpan<byte> prefix, out bool found);
}

/// <summary>Changes the items of a document. Its owner discards the changes if the command fails.</summary>
public interface IItemWriter
{
    /// <summary>Adds or replaces an item. Its value comes in two parts, which saves the caller a copy.</summary>
    void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> rest = default);

    /// <summary>Removes all items that start with a prefix.</summary>
    void Remove(ReadOnlySpan<byte> prefix);
}

/// <summary>Items whose reads see the earlier changes.</summary>
public interface IDocumentItems : IItemReader, IItemWriter;
