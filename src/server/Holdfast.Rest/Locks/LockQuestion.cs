using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Idempotency;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Locks;

/// <summary>What a call on a lock says.</summary>
/// <param name="Key">The lock's key.</param>
/// <param name="TimeoutMs">The deadline of what it asks of the store.</param>
internal readonly record struct LockQuestion(byte[] Key, uint TimeoutMs)
{
    private const long DefaultTtlMs = 30_000;

    /// <summary>How long the lock is kept unless it is renewed, in ms.</summary>
    public long TtlMs { get; init; }

    /// <summary>How long to wait for it, in ms.</summary>
    public long WaitMs { get; init; }

    /// <summary>Who wants it, for people.</summary>
    public string Owner { get; init; } = "";

    /// <summary>Tells this attempt from all others; the same when it is made again under its <c>Idempotency-Key</c>.</summary>
    public ulong Id { get; init; }

    /// <summary>Whether it may have been made before.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>The token with which the lock is held.</summary>
    public Revision Token { get; init; }

    /// <summary>Reads a call that asks for a lock.</summary>
    public static Problem? OfAcquire(RestCall call, out LockQuestion question)
    {
        if (Read(call, ["key", QueryParameters.KeyEncoding, "ttl", "wait", "owner"], out question) is { } problem)
        {
            return problem;
        }

        if (IdempotencyKey.Read(call, out IdempotencyKey idempotency) is { } badIdempotency)
        {
            return badIdempotency;
        }

        long waitMs = 0;
        if (call.Query.Text("wait") is { } wait && !Durations.TryRead(wait, out waitMs))
        {
            return Problem.Of(FaultCode.BadRequest, "'wait' must be an integer with a unit ('ms', 's', 'm', 'h' or 'd'), such as 30s.");
        }

        byte[] owner = call.Query.BytesOrEmpty("owner");
        question = question with { WaitMs = waitMs, Owner = Encoding.UTF8.GetString(owner), Id = IdOf(call, idempotency), IsRepeated = !idempotency.Bytes.IsEmpty };
        return owner.Length <= LockHolder.MaxNameBytes ? null : Problem.Of(FaultCode.BadRequest,
            $"'owner' must have at most {LockHolder.MaxNameBytes} bytes.");
    }

    /// <summary>Reads a call of who has the lock, and may say for how long it is to keep it.</summary>
    public static Problem? OfHolder(RestCall call, bool renews, out LockQuestion question)
    {
        if (Read(call, renews ? ["key", QueryParameters.KeyEncoding, "ttl", "token"] : ["key", QueryParameters.KeyEncoding, "token"], out question) is { } problem)
        {
            return problem;
        }

        bool isToken = ulong.TryParse(call.Query.Text("token"), out ulong token) && token is > 0 and <= CallOptions.MaxRevision;
        question = question with { Token = new Revision(token) };
        return isToken ? null : Problem.Of(FaultCode.BadRequest,
            "'token' must be the number that was returned when the lock was acquired.");
    }

    private static Problem? Read(RestCall call, ReadOnlySpan<string> known, out LockQuestion question)
    {
        question = default;
        if (KeyQuestion.ReadKey(call, known, out byte[] key) is { } badKey)
        {
            return badKey;
        }

        if (CallOptions.ReadTimeout(call, out uint timeoutMs) is { } badTimeout)
        {
            return badTimeout;
        }

        Problem? badTimeToLive = CallOptions.ReadTimeToLive(call, out Expiry expiry);
        question = new LockQuestion(key, timeoutMs) { TtlMs = expiry.Kind == ExpiryKind.Never ? DefaultTtlMs : expiry.Milliseconds };
        return badTimeToLive;
    }

    // Others may use the same key for calls of their own.
    private static ulong IdOf(RestCall call, IdempotencyKey idempotency)
    {
        Span<byte> id = stackalloc byte[SHA256.HashSizeInBytes];
        if (idempotency.Bytes.IsEmpty)
        {
            RandomNumberGenerator.Fill(id);
        }
        else
        {
            SHA256.HashData([.. Encoding.UTF8.GetBytes(call.Login.User.Name), 0, .. idempotency.Bytes], id);
        }

        return BinaryPrimitives.ReadUInt64LittleEndian(id);
    }
}
