using System.Diagnostics.CodeAnalysis;

namespace Holdfast.Redis;

/// <summary>Builds <see cref="RedisReply"/> objects from input that arrives in chunks. Attributes are dropped. Not thread-safe.</summary>
public sealed class RedisReplyBuilder
{
    /// <summary>An element count is not trusted with more memory than this before the elements arrive.</summary>
    private const int MaxInitialCapacity = 1024;

    private readonly RespStreamParser _parser = new();
    private readonly Stack<(RespType Type, List<RedisReply> Items)> _open = new();
    private byte[]? _body;
    private int _bodyBytes;

    /// <summary>Takes the next reply from the front of <paramref name="input"/>, or consumes all input and returns false.</summary>
    /// <exception cref="InvalidDataException">The input is malformed or exceeds a limit.</exception>
    public bool TryRead(ref ReadOnlySpan<byte> input, [NotNullWhen(true)] out RedisReply? reply)
    {
        while (_parser.TryRead(ref input, out RespToken token))
        {
            if (token.ChildCount > 0)
            {
                _open.Push((token.Type, new List<RedisReply>((int)Math.Min(token.ChildCount, MaxInitialCapacity))));
            }
            else if (ReadLeaf(token) is { } leaf && Attach(leaf) is { } complete)
            {
                reply = complete;
                return true;
            }
        }

        reply = null;
        return false;
    }

    /// <summary>Returns null until the last part of a string.</summary>
    private RedisReply? ReadLeaf(RespToken token)
    {
        if (_body is null && !token.IsPartial)
        {
            return new RedisReply(token.Type, token.IsNull ? null : token.Value.ToArray(), []);
        }

        byte[] body = _body ?? new byte[token.Length];
        token.Value.CopyTo(body.AsSpan(_bodyBytes));
        (_body, _bodyBytes) = token.IsPartial ? (body, _bodyBytes + token.Value.Length) : (null, 0);
        return token.IsPartial ? null : new RedisReply(token.Type, body, []);
    }

    /// <summary>Adds a value to its parent and closes the aggregates that it completes. Returns the reply once all are closed.</summary>
    private RedisReply? Attach(RedisReply value)
    {
        while (_open.TryPeek(out (RespType Type, List<RedisReply> Items) parent))
        {
            parent.Items.Add(value);
            if (_open.Count == _parser.Depth)
            {
                return null;
            }

            _open.Pop();
            value = parent.Type == RespType.Attribute ? value : new RedisReply(parent.Type, [], parent.Items);
        }

        return value;
    }
}
