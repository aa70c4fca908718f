using System.Buffers;
using System.Text.Json;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>A type whose values leave a node as an <see cref="EditLog"/>, with its encodings. A long value comes in several logs.</summary>
public abstract class CollectionType(KeyType number, uint level) : TypeDescriptor(number, level)
{
    /// <summary>Writes the next part of a value in an RDB file.</summary>
    internal delegate void RdbPartWriter(in PageItem part, IBufferWriter<byte> output);

    /// <summary>The error text for a client that reads a key of the type as a string.</summary>
    public abstract ReadOnlySpan<byte> WrongTypeText { get; }

    /// <summary>The forms in which Redis itself stores the type. Empty for the type of a module.</summary>
    internal virtual RdbType[] RdbTypes => [];

    /// <summary>Writes the type's name and the JSON form of a log as a member of an object. False if the strings are in base64.</summary>
    public bool WriteJson(Utf8JsonWriter writer, ReadOnlySpan<byte> log)
    {
        writer.WritePropertyName(Name);
        bool isText = WriteJsonValue(writer, log);
        if (!isText)
        {
            writer.WriteString("encoding", "base64");
        }

        return isText;
    }

    /// <summary>Adds the steps that build the JSON form at the reader, whose first element has the index <paramref name="from"/>.</summary>
    /// <exception cref="FormatException">The JSON is not a value of the type; the message says why.</exception>
    public abstract void ReadJson(ref Utf8JsonReader reader, long from, bool isBase64, IBufferWriter<byte> log);

    /// <summary>Adds the Redis commands that repeat a step on another server; false if there are none.</summary>
    public abstract bool TryAddCommands(in EditItem edit, CommandSequence commands);

    /// <summary>The event that a step suggests, for a change without a recorded cause.</summary>
    public virtual KeyEvent? InferEvent(in EditItem edit) => null;

    /// <summary>The form in which the type is written to RDB files.</summary>
    /// <param name="isNewer">Whether <see cref="NeedsNewerRdbType"/> holds for some part of the value.</param>
    internal abstract RdbType RdbTypeOf(bool isNewer);

    /// <summary>Whether a log has something that the RDB format of Redis 7.0 can't hold.</summary>
    internal virtual bool NeedsNewerRdbType(ReadOnlySpan<byte> log) => false;

    /// <summary>Writes what precedes the parts of a value in an RDB file, and returns the writer for all parts.</summary>
    internal abstract RdbPartWriter BeginRdb(RdbType type, in PageItem first, IBufferWriter<byte> output);

    /// <summary>Writes the type byte and a whole value, for DUMP.</summary>
    internal virtual void Dump(ReadOnlySpan<byte> log, IBufferWriter<byte> output)
    {
        var whole = new PageItem { Value = log };
        for (var reader = new EditReader(log); reader.TryRead(out EditItem item);)
        {
            whole.Elements += item.Step is EditStep.Insert or EditStep.Put ? 1 : 0;
        }

        RdbType type = RdbTypeOf(NeedsNewerRdbType(log));
        output.Write([(byte)type]);
        BeginRdb(type, whole, output)(whole, output);
    }

    /// <summary>
    /// Reads a module's value after its ID; null if the ID is another type's. Damage sets <see cref="RdbContent.Problem"/>, because a
    /// failed reader means that bytes are missing.
    /// </summary>
    internal virtual RdbContent? ReadModule(ulong id, ref RdbReader reader, int maxBytes) => null;

    /// <summary>Writes a log as a JSON object or array. False if the strings in it are in base64.</summary>
    protected abstract bool WriteJsonValue(Utf8JsonWriter writer, ReadOnlySpan<byte> log);
}
