using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Holdfast.Etcd;

/// <summary>
/// A response whose parts are created while it is encoded, because the objects for small keys take ten times their encoded size.
/// In protobuf, concatenated messages of one type are a single message with all their fields.
/// </summary>
internal sealed class LazyMessage : IBufferMessage
{
    private const int ItemsPerPart = 256;

    private readonly IMessage _head;
    private readonly IEnumerable<IMessage> _parts;

    /// <summary>The field whose values the parts are; zero if they have the head's type, and are merged with it.</summary>
    private readonly int _field;

    private int? _size;

    private LazyMessage(IMessage head, int field, IEnumerable<IMessage> parts) => (_head, _field, _parts) = (head, field, parts);

    public MessageDescriptor Descriptor => _head.Descriptor;

    /// <summary>Adds items to a list in a message. A short list is filled at once.</summary>
    public static IMessage WithList<TMessage, TItem>(TMessage head, IEnumerable<TItem> items, int count, Action<TMessage, TItem> add)
        where TMessage : class, IMessage, new()
    {
        return count <= ItemsPerPart
            ? Fill(head, items)
            : new LazyMessage(head, field: 0, items.Chunk(ItemsPerPart).Select(part => Fill(new TMessage(), part)));

        IMessage Fill(TMessage message, IEnumerable<TItem> part)
        {
            foreach (TItem item in part)
            {
                add(message, item);
            }

            return message;
        }
    }

    /// <summary>Adds messages, which may be lazy too, as the values of a field.</summary>
    public static IMessage WithField(IMessage head, int field, params IEnumerable<IMessage> values) => new LazyMessage(head, field, values);

    public int CalculateSize() => _size ??= _head.CalculateSize() + _parts.Sum(part =>
        _field == 0 ? part.CalculateSize() : CodedOutputStream.ComputeTagSize(_field) + CodedOutputStream.ComputeMessageSize(part));

    public void WriteTo(CodedOutputStream output) => output.WriteRawMessage(this);

    public void InternalWriteTo(ref WriteContext ctx)
    {
        // WriteGroup writes only the fields, without a length.
        ctx.WriteGroup(_head);
        foreach (IMessage part in _parts)
        {
            if (_field != 0)
            {
                ctx.WriteTag(_field, WireFormat.WireType.LengthDelimited);
                ctx.WriteLength(part.CalculateSize());
            }

            ctx.WriteGroup(part);
        }
    }

    public void MergeFrom(CodedInputStream input) => throw new NotSupportedException("A server reads no responses.");

    public void InternalMergeFrom(ref ParseContext ctx) => throw new NotSupportedException("A server reads no responses.");
}
