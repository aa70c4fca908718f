using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Tracking;

/// <summary>The messages of client-side caching.</summary>
internal static class InvalidationText
{
    /// <summary>The channel of invalidations in RESP2.</summary>
    public static ReadOnlySpan<byte> Channel => "__redis__:invalidate"u8;

    /// <summary>Writes an invalidation: a push in RESP3, a message of a channel in RESP2.</summary>
    public static void Write(RespWriter writer, bool resp3, IReadOnlyCollection<byte[]>? names)
    {
        if (resp3)
        {
            writer.Push(2);
            writer.Bulk("invalidate"u8);
        }
        else
        {
            writer.Array(3);
            writer.Bulk("message"u8);
            writer.Bulk(Channel);
        }

        WriteNames(writer, names);
    }

    /// <summary>Writes the keys to drop; null stands for all.</summary>
    public static void WriteNames(RespWriter writer, IReadOnlyCollection<byte[]>? names)
    {
        if (names is null)
        {
            writer.Null();
            return;
        }

        writer.Array(names.Count);
        foreach (byte[] name in names)
        {
            writer.Bulk(name);
        }
    }

    /// <summary>Writes that the connection of an id is gone.</summary>
    public static void WriteBrokenRedirect(RespWriter writer, long id)
    {
        writer.Push(2);
        writer.Bulk("tracking-redir-broken"u8);
        writer.Integer(id);
    }
}
