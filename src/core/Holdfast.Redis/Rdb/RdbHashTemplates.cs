using System.Buffers.Text;

namespace Holdfast.Redis;

/// <summary>The field names of Redis 8.10's compact hashes. A file has each list of names once, and a DUMP payload has its own.</summary>
internal sealed class RdbHashTemplates
{
    private const ulong PackedNames = 0;
    private const ulong PlainNames = 1;

    private readonly Dictionary<ulong, List<byte[]>> _names = [];

    /// <summary>Reads the names that a hash has itself; null if they are damaged.</summary>
    public static List<byte[]>? ReadNames(ref RdbReader reader) => reader.Length() switch
    {
        PackedNames => Unpack(reader.String()),
        PlainNames => ReadStrings(ref reader),
        _ => null,
    };

    /// <summary>Reads a template of a file.</summary>
    public void Read(ref RdbReader reader)
    {
        ulong id = reader.Length();
        List<byte[]> names = ReadStrings(ref reader);
        if (!reader.Failed)
        {
            _names[id] = names;
        }
    }

    /// <summary>Null if the file has no such template.</summary>
    public List<byte[]>? Find(ulong id) => _names.GetValueOrDefault(id);

    /// <summary>Finds a template by the digits at the start of a listpack; null if there is none.</summary>
    public List<byte[]>? Find(ReadOnlySpan<byte> digits) => Utf8Parser.TryParse(digits, out ulong id, out _) ? Find(id) : null;

    private static List<byte[]> ReadStrings(ref RdbReader reader)
    {
        List<byte[]> strings = [];
        for (ulong left = reader.Length(); left > 0 && !reader.Failed; left--)
        {
            strings.Add(reader.String().ToArray());
            reader.Meter?.Invoke(MeteredWriter.StepsFor(strings[^1].Length));
        }

        return strings;
    }

    private static List<byte[]>? Unpack(ReadOnlySpan<byte> packed)
    {
        List<byte[]> strings = [];
        var pack = new ListPackReader(packed);
        while (pack.TryRead(out RdbElement element))
        {
            strings.Add(element.Value.ToArray());
        }

        return pack.Failed ? null : strings;
    }
}
