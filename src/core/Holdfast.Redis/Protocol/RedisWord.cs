using System.Globalization;
using System.Text;

namespace Holdfast.Redis;

/// <summary>An argument of a command: text, bytes or a number.</summary>
public readonly struct RedisWord(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Bytes => bytes;

    public static implicit operator RedisWord(string text) => new(Encoding.UTF8.GetBytes(text));

    public static implicit operator RedisWord(byte[] bytes) => new(bytes);

    public static implicit operator RedisWord(ReadOnlyMemory<byte> bytes) => new(bytes);

    public static implicit operator RedisWord(long number) => number.ToString(CultureInfo.InvariantCulture);
}
