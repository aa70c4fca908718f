using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Tracking;

/// <summary>The keys that a tracking client's script has used. Each is encoded as: is written u8, stored name u32+bytes.</summary>
/// <param name="includesReads">Whether the client tracks what this script reads.</param>
internal sealed class UsedKeys(bool includesReads)
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private HashSet<byte[]>? _read;
    private HashSet<byte[]>? _written;

    /// <summary>The encoded keys.</summary>
    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    /// <summary>Adds the keys of a command. As in Redis, all declared keys count as read once the script reads anything.</summary>
    public void Add(IReadOnlyList<byte[]> declared, int database, CommandSpec spec, in RespCommand command)
    {
        bool isRead = includesReads && TrackingClient.IsRead(spec);
        if (isRead && _read is null)
        {
            foreach (byte[] key in declared)
            {
                Add(key, isWritten: false);
            }
        }

        KeyArguments keys = spec.Keys.AreKeys ? spec.Keys.In(command) : default;
        for (int i = 0; i < keys.Count; i++)
        {
            bool isWritten = ((i == 0 ? spec.Keys.Needs : spec.Keys.OtherNeeds) & KeyAccess.Write) != KeyAccess.None;
            if ((isRead || isWritten) && command[keys[i]].Length <= Limits.MaxKeyBytes)
            {
                Add(KeyDatabase.KeyOf(database, command[keys[i]]), !isRead);
            }
        }
    }

    /// <summary>The keys that were written, or else those that were read.</summary>
    public List<byte[]> Find(bool areWritten)
    {
        List<byte[]> found = [];
        for (var reader = new ByteReader(Written); !reader.IsAtEnd && !reader.Failed;)
        {
            bool isWritten = reader.Byte() != 0;
            ReadOnlySpan<byte> key = reader.Bytes32();
            if (isWritten == areWritten)
            {
                found.Add(key.ToArray());
            }
        }

        return found;
    }

    /// <summary>Takes the keys that another node has encoded, instead of its own.</summary>
    public void Replace(ReadOnlySpan<byte> encoded)
    {
        Clear();
        _bytes.Write(encoded);
    }

    /// <summary>Removes all keys.</summary>
    public void Clear()
    {
        _bytes.ResetWrittenCount();
        (_read, _written) = (null, null);
    }

    private void Add(byte[] key, bool isWritten)
    {
        if (((isWritten ? ref _written : ref _read) ??= new(BytesComparer.Instance)).Add(key))
        {
            var writer = new ByteWriter(_bytes.GetSpan(1 + sizeof(uint) + key.Length));
            writer.Byte(isWritten ? (byte)1 : (byte)0);
            writer.Bytes32(key);
            _bytes.Advance(writer.Written);
        }
    }
}
