using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Primitives;

/// <summary>A revision is a number in JSON, as in the HTTP API. Public for the code that source generation makes elsewhere.</summary>
public sealed class RevisionJsonConverter : JsonConverter<Revision>
{
    /// <inheritdoc/>
    public override Revision Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetUInt64());

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, Revision value, JsonSerializerOptions options) => writer.WriteNumberValue(value.Value);
}
