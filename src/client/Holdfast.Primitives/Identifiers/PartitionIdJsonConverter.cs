using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Primitives;

/// <summary>A partition is a number in JSON, as in the HTTP API. Public for the code that source generation makes elsewhere.</summary>
public sealed class PartitionIdJsonConverter : JsonConverter<PartitionId>
{
    /// <inheritdoc/>
    public override PartitionId Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetUInt32());

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, PartitionId value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Value);
}
