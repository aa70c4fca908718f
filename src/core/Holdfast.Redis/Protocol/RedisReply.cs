using System.Globalization;
using System.Text;

namespace Holdfast.Redis;

/// <summary>A complete reply of the Redis protocol.</summary>
/// <param name="Type">Its type on the wire.</param>
/// <param name="Bytes">The bytes of a string, an error or a number; null for a null reply.</param>
/// <param name="Items">The elements of an aggregate. In a map, keys and values alternate.</param>
public sealed record RedisReply(RespType Type, byte[]? Bytes, IReadOnlyList<RedisReply> Items)
{
    public bool IsError => Type is RespType.Error or RespType.BulkError;

    public bool IsNull => Bytes is null;

    /// <summary>The bytes as UTF-8 text; null for a null reply.</summary>
    public string? Text => Bytes is null ? null : Encoding.UTF8.GetString(Bytes);

    /// <exception cref="FormatException">The reply is not an integer.</exception>
    public long Number => long.Parse(Bytes, CultureInfo.InvariantCulture);

    /// <summary>Returns this reply unless it is an error.</summary>
    /// <exception cref="RedisErrorException">The reply is an error.</exception>
    public RedisReply OrThrow() => IsError ? throw new RedisErrorException(Text!) : this;
}

/// <summary>A server replied with an error.</summary>
public sealed class RedisErrorException(string message) : Exception(message)
{
    /// <summary>The error code, which is the first word of the message.</summary>
    public string Code => Message.Split(' ', 2)[0];
}
