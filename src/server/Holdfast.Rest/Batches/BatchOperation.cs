using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Batches;

/// <summary>An operation of a batch, checked and decoded.</summary>
internal readonly record struct BatchOperation(BatchOperationKind Kind, byte[] Key, byte[] Value)
{
    private RequestFlags Flags { get; init; }

    private Revision Revision { get; init; }

    private long Argument { get; init; }

    private Expiry Expiry { get; init; }

    /// <summary>It as a part of a batch.</summary>
    public Request ToRequest() => new()
    {
        Operation = Kind.Operation,
        Flags = Flags,
        Revision = Revision,
        Argument = Argument,
        Expiry = Expiry,
        Key = Key,
        Value = Value,
    };

    /// <summary>Reads what the body gives; says what is wrong with it otherwise, but not where.</summary>
    public static Problem? Read(OperationBody body, int maxValueBytes, out BatchOperation operation)
    {
        operation = default;
        if (BatchOperationKind.Find(body.Op) is not { } kind)
        {
            return Problem.Of(FaultCode.BadRequest, $"'op' must be one of {BatchOperationKind.Names}.");
        }

        if (kind.Check(body) is { } misfit)
        {
            return Problem.Of(FaultCode.BadRequest, $"{misfit}.");
        }

        if (ReadKey(body, out byte[] key) is { } badKey)
        {
            return badKey;
        }

        if (ReadValue(body, maxValueBytes, out byte[] value) is { } badValue)
        {
            return badValue;
        }

        if (ReadCondition(body, out RequestFlags flags, out Revision revision) is { } badCondition)
        {
            return badCondition;
        }

        if (body.Ttl is { Milliseconds: <= 0 })
        {
            return Problem.InvalidTimeToLive(
                "'ttl' must be a positive number of milliseconds, or a string with a unit ('ms', 's', 'm', 'h' or 'd') such as \"30s\". "
                    + "The maximum is 100 years.");
        }

        operation = new BatchOperation(kind, key, body.Token is { } token ? LockCall.Fence(key, token) : value)
        {
            Flags = flags,
            Revision = revision,
            Argument = kind.Operation == Operation.Increment ? body.By ?? 1 : 0,
            Expiry = body.Ttl is { } timeToLive ? Expiry.After(timeToLive.Milliseconds) : Expiry.Never,
        };
        return null;
    }

    private static Problem? ReadKey(OperationBody body, out byte[] key)
    {
        return EncodedBytes.TryDecode(body.KeyEncoding, body.Key, out key)
            ? KeyInTarget.Check(key)
            : Problem.Of(FaultCode.BadRequest,
                "'key_encoding' must be 'utf8' (the default) or 'base64'. With 'base64', 'key' must be valid base64.");
    }

    private static Problem? ReadValue(OperationBody body, int maxBytes, out byte[] value)
    {
        if (!EncodedBytes.TryDecode(body.Encoding, body.Value ?? [], out value))
        {
            return Problem.Of(FaultCode.BadRequest,
                "'encoding' must be 'utf8' (the default) or 'base64'. With 'base64', 'value' must be valid base64.");
        }

        return value.Length > maxBytes ? Problem.Of(FaultCode.ValueTooLarge, $"A value must have at most {maxBytes} bytes.") : null;
    }

    private static Problem? ReadCondition(OperationBody body, out RequestFlags flags, out Revision revision)
    {
        bool ifAbsent = body.IfAbsent == true;
        Revision? expected = body.IfRevision ?? body.Revision;
        revision = expected ?? default;
        flags = ifAbsent || expected == Revision.None ? RequestFlags.IfAbsent
            : expected is not null ? RequestFlags.IfRevision
            : RequestFlags.None;
        if (ifAbsent && expected is not null)
        {
            return Problem.Of(FaultCode.BadRequest, "An operation takes 'if_absent' or 'if_revision', not both.");
        }

        return flags == RequestFlags.IfAbsent && body.Op == "delete"
            ? Problem.Of(FaultCode.BadRequest,
                "'if_revision' must be greater than 0 for 'delete', because 0 means that the key does not exist.")
            : null;
    }
}
