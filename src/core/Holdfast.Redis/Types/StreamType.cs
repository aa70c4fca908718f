using System.Buffers;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

internal sealed class StreamType : CollectionType
{
    public StreamType()
        : base(KeyType.Stream, FeatureLevels.Streams) => (LengthCommand, EventClass) = ("XLEN", 't');

    public override ReadOnlySpan<byte> WrongTypeText => "the key holds a stream; read it with XRANGE"u8;

    internal override RdbType[] RdbTypes { get; } = [RdbType.Stream, RdbType.Stream2, RdbType.Stream3, RdbType.Stream4, RdbType.Stream5];

    public override void ReadJson(ref Utf8JsonReader reader, long from, bool isBase64, IBufferWriter<byte> log)
    {
        using JsonDocument items = reader.TokenType == JsonTokenType.StartArray
            ? JsonDocument.ParseValue(ref reader)
            : throw new FormatException("\"stream\" must be a JSON array");
        StreamFormat.Read(items.RootElement, from, isBase64, log);
    }

    public override bool TryAddCommands(in EditItem edit, CommandSequence commands) =>
        ((StreamCommands)(commands.Held ??= new StreamCommands(commands))).TryAdd(edit);

    internal override RdbType RdbTypeOf(bool isNewer) => isNewer ? RdbType.Stream5 : RdbType.Stream2;

    internal override bool NeedsNewerRdbType(ReadOnlySpan<byte> log)
    {
        for (var reader = new EditReader(log); reader.TryRead(out EditItem step);)
        {
            if (step.Name is [>= (byte)StreamPart.Pending, ..] && StreamItem.TryRead(step, out StreamItem item)
                && RdbStreamWriter.NeedsNewFormat(item))
            {
                return true;
            }
        }

        return false;
    }

    internal override RdbPartWriter BeginRdb(RdbType type, in PageItem first, IBufferWriter<byte> output) =>
        RdbStreamWriter.Begin(type, first.Value, first.Elements, output).WritePart;

    internal override void Dump(ReadOnlySpan<byte> log, IBufferWriter<byte> output) =>
        RdbStreamWriter.Write(RdbTypeOf(NeedsNewerRdbType(log)), log, output);

    // Each item has its own encoding.
    protected override bool WriteJsonValue(Utf8JsonWriter writer, ReadOnlySpan<byte> log)
    {
        StreamFormat.Write(writer, log);
        return true;
    }
}
