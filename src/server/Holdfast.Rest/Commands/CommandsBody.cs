using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Redis;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.Commands;

/// <summary>The commands of a body, as the Redis protocol has them.</summary>
/// <param name="Bytes">An array of bulk strings for each.</param>
/// <param name="Count">How many there are.</param>
/// <param name="IsList">Whether the body is a list of commands, and not one command.</param>
[JsonConverter(typeof(CommandsConverter))]
internal sealed record CommandsBody(ReadOnlyMemory<byte> Bytes, int Count, bool IsList);

/// <summary>Reads <c>["GET","a"]</c>, or a list of such.</summary>
internal sealed class CommandsConverter : JsonConverter<CommandsBody>
{
    /// <inheritdoc/>
    public override CommandsBody Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        const string Expected = "A command must be a list that contains its name and arguments.";
        if (reader.TokenType != JsonTokenType.StartArray)
        {
            throw new BodyException(Expected);
        }

        var commands = new ArrayBufferWriter<byte>();
        var arguments = new ArrayBufferWriter<byte>();
        reader.Read();
        if (reader.TokenType != JsonTokenType.StartArray)
        {
            ReadCommand(ref reader, commands, arguments);
            return new CommandsBody(commands.WrittenMemory, 1, IsList: false);
        }

        int count = 0;
        for (; reader.TokenType != JsonTokenType.EndArray; reader.Read())
        {
            if (reader.TokenType != JsonTokenType.StartArray)
            {
                throw new BodyException(Expected);
            }

            if (++count > Limits.MaxJsonItems)
            {
                throw new BodyException($"There are more than {Limits.MaxJsonItems} commands.");
            }

            reader.Read();
            ReadCommand(ref reader, commands, arguments);
        }

        return new CommandsBody(commands.WrittenMemory, count, IsList: true);
    }

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, CommandsBody value, JsonSerializerOptions options) => throw new NotSupportedException("Commands are only read.");

    private static void ReadCommand(ref Utf8JsonReader reader, ArrayBufferWriter<byte> commands, ArrayBufferWriter<byte> arguments)
    {
        int count = 0;
        arguments.ResetWrittenCount();
        for (; reader.TokenType != JsonTokenType.EndArray; reader.Read())
        {
            count++;
            ReadArgument(ref reader, arguments);
        }

        if (count == 0)
        {
            throw new BodyException("A command must not be empty.");
        }

        commands.WriteHeader(RespType.Array, count);
        commands.Write(arguments.WrittenSpan);
    }

    private static byte[] ReadBinary(ref Utf8JsonReader reader) =>
        reader.Read() && reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("base64"u8)
        && reader.Read() && reader.TokenType == JsonTokenType.String && reader.TryGetBytesFromBase64(out byte[]? bytes)
        && reader.Read() && reader.TokenType == JsonTokenType.EndObject
            ? bytes
            : throw new BodyException("A binary argument must be {\"base64\":\"…\"}, with valid base64 and no other field.");

    private static void ReadArgument(ref Utf8JsonReader reader, ArrayBufferWriter<byte> arguments)
    {
        if (reader.TokenType is JsonTokenType.Number or JsonTokenType.True or JsonTokenType.False)
        {
            arguments.WriteBulk(reader.ValueSpan);
            return;
        }

        if (reader.TokenType == JsonTokenType.StartObject)
        {
            arguments.WriteBulk(ReadBinary(ref reader));
            return;
        }

        if (reader.TokenType != JsonTokenType.String)
        {
            throw new BodyException("An argument must be a string, a number, true, false or {\"base64\":\"…\"}.");
        }

        byte[] text = BufferPool.Rent(reader.ValueSpan.Length);
        try
        {
            arguments.WriteBulk(text.AsSpan(0, reader.CopyString(text)));
        }
        catch (InvalidOperationException)
        {
            throw new BodyException("A string is not valid Unicode.");
        }
        finally
        {
            BufferPool.Return(text);
        }
    }
}
