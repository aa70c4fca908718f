using System.Buffers;

namespace Holdfast.Redis;

/// <summary>Encodes commands of the Redis protocol into a buffer that grows. Not thread-safe.</summary>
public sealed class RedisWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new(16 * 1024);

    /// <summary>How many bytes were written since the last <see cref="Clear"/>.</summary>
    public int Length => _bytes.WrittenCount;

    /// <summary>The bytes written since the last <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

    /// <summary>Appends a command.</summary>
    public void Add(params ReadOnlySpan<RedisWord> words)
    {
        _bytes.WriteHeader(RespType.Array, words.Length);
        foreach (RedisWord word in words)
        {
            _bytes.WriteBulk(word.Bytes.Span);
        }
    }

    /// <summary>Empties the buffer.</summary>
    public void Clear() => _bytes.ResetWrittenCount();
}
