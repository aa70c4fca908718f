using System.Buffers;
using Holdfast.Client;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Transfer.Files;

/// <summary>Writes listed keys in one file format.</summary>
internal interface IRecordWriter : IDisposable
{
    /// <summary>Writes what stands before the first key.</summary>
    void Begin(IBufferWriter<byte> output);

    /// <summary>Writes a key, or a part of one that holds a long collection.</summary>
    /// <exception cref="TransferException">The form has nothing for what the key holds.</exception>
    void Write(IBufferWriter<byte> output, ListItem item);

    /// <summary>Writes something other than a key.</summary>
    /// <exception cref="TransferException">The format can't hold it.</exception>
    void Write(IBufferWriter<byte> output, InventoryRecord record) =>
        throw new TransferException("this format can't hold it, but a .jsonl file can");

    /// <summary>Writes what stands behind the last key.</summary>
    void End(IBufferWriter<byte> output);
}
