using System.Text;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.EtcdApi;

/// <summary>A protobuf message by its field numbers, so that tests don't share a mistake with the server's schema.</summary>
internal sealed class Proto
{
    private const int LengthDelimited = 2;

    private readonly List<(int Field, long Number, byte[] Bytes)> _fields = [];

    public Proto(byte[] message)
    {
        using var reader = new BinaryReader(new MemoryStream(message));
        while (reader.BaseStream.Position < message.Length)
        {
            (int tag, long number) = (reader.Read7BitEncodedInt(), reader.Read7BitEncodedInt64());
            _fields.Add((tag >> 3, number, (tag & 7) == LengthDelimited ? reader.ReadBytes((int)number) : []));
        }
    }

    public Proto this[int field] => All(field).Single();

    /// <summary>Encodes fields whose values are strings, bytes or integers.</summary>
    public static byte[] Of(params (int Field, object Value)[] fields)
    {
        using var message = new MemoryStream();
        using var writer = new BinaryWriter(message);
        foreach ((int field, object value) in fields)
        {
            byte[]? bytes = value is string text ? Utf8(text) : value as byte[];
            writer.Write7BitEncodedInt((field << 3) | (bytes is null ? 0 : LengthDelimited));
            writer.Write7BitEncodedInt64(bytes?.Length ?? (value is int small ? small : (long)value));
            writer.Write(bytes ?? []);
        }

        return message.ToArray();
    }

    public IEnumerable<Proto> All(int field) => _fields.Where(known => known.Field == field).Select(known => new Proto(known.Bytes));

    public long Number(int field) => _fields.Find(known => known.Field == field).Number;

    public byte[] Bytes(int field) => _fields.Find(known => known.Field == field).Bytes ?? [];

    public string Text(int field) => Encoding.UTF8.GetString(Bytes(field));
}
