using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Primitives;

namespace Holdfast.Client;

/// <summary>
/// Operations on any keys as one change: done in order, each seeing what those before it did, and when one fails none is done. Those on keys that
/// share a hash tag, such as <c>{user1}</c>, take less time. Keys and values are copied as they are added. Not thread-safe; may be carried out more
/// than once.
/// </summary>
public sealed class Batch
{
    private readonly BatchBuilder _operations = new();
    private ReadOnlyMemory<byte> _key;

    // Whether the same again changes nothing more.
    private bool _isRepeatable;

    /// <summary>How many operations it has.</summary>
    public int Count => _operations.Count;

    /// <summary>Sets a key to a value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="ifRevision">The revision that the key must have, <see cref="Revision.None"/> for an absent one; null sets no condition.</param>
    /// <param name="timeToLive">After how long the key expires, in whole milliseconds of at least one; null for never.</param>
    /// <exception cref="ArgumentException">The time to live is less than a millisecond.</exception>
    /// <exception cref="HoldfastException">The key is none, or the batch has more operations or bytes with this one than it may have.</exception>
    public Batch Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Revision? ifRevision = null, TimeSpan? timeToLive = null)
    {
        return Add(new Request
        {
            Operation = Operation.Put,
            Flags = FlagsOf(ifRevision),
            Revision = ifRevision ?? Revision.None,
            Expiry = ExpiryOf(timeToLive),
            Key = key,
            Value = value,
        });
    }

    /// <summary>Appends to a key's value; creates the key when absent.</summary>
    /// <exception cref="HoldfastException">As for a put.</exception>
    public Batch Append(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Add(new Request { Operation = Operation.Append, Key = key, Value = value });

    /// <summary>Adds to the integer that a key holds; an absent key holds zero.</summary>
    /// <exception cref="HoldfastException">As for a put.</exception>
    public Batch Increment(ReadOnlySpan<byte> key, long by = 1) => Add(new Request { Operation = Operation.Increment, Key = key, Argument = by });

    /// <summary>Removes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="ifRevision">The revision that the key must have; null sets no condition.</param>
    /// <exception cref="ArgumentException">The key is to be absent: there is nothing to remove of it.</exception>
    /// <exception cref="HoldfastException">As for a put.</exception>
    public Batch Delete(ReadOnlySpan<byte> key, Revision? ifRevision = null)
    {
        if (ifRevision == Revision.None)
        {
            throw new ArgumentException(
                "a delete cannot use Revision.None as its condition, because an absent key cannot be deleted", nameof(ifRevision));
        }

        return Add(new Request { Operation = Operation.Delete, Flags = FlagsOf(ifRevision), Revision = ifRevision ?? Revision.None, Key = key });
    }

    /// <summary>Sets after how long a key expires, whatever it was before; an absent key stays absent.</summary>
    /// <param name="key">The key.</param>
    /// <param name="timeToLive">After how long, in whole milliseconds of at least one; null for never.</param>
    /// <exception cref="ArgumentException">The time to live is less than a millisecond.</exception>
    /// <exception cref="HoldfastException">As for a put.</exception>
    public Batch Expire(ReadOnlySpan<byte> key, TimeSpan? timeToLive) =>
        Add(new Request { Operation = Operation.Expire, Key = key, Expiry = ExpiryOf(timeToLive) });

    /// <summary>Reads a key's value, as it is after the operations before.</summary>
    /// <exception cref="HoldfastException">As for a put.</exception>
    public Batch Get(ReadOnlySpan<byte> key) => Add(new Request { Operation = Operation.Get, Key = key });

    /// <summary>Fails the batch unless a key has this revision, or is absent for <see cref="Revision.None"/>.</summary>
    /// <exception cref="HoldfastException">As for a put.</exception>
    public Batch Check(ReadOnlySpan<byte> key, Revision revision) =>
        Add(new Request { Operation = Operation.Check, Flags = FlagsOf(revision), Revision = revision, Key = key });

    /// <summary>Fails the batch unless a lock is held with this token, whoever sends it.</summary>
    /// <exception cref="HoldfastException">As for a put.</exception>
    public Batch Fence(ReadOnlySpan<byte> key, Revision token) =>
        Add(new Request { Operation = Operation.Query, Key = key, Value = LockCall.Fence(key, token) });

    /// <summary>Sets when a key expires, in ms since the Unix epoch. A time in the past deletes it.</summary>
    internal Batch ExpireAt(ReadOnlySpan<byte> key, long deadlineMs) =>
        Add(new Request { Operation = Operation.Expire, Key = key, Expiry = Expiry.At(deadlineMs) });

    /// <summary>Renames a key. It fails with <see cref="FaultCode.NotFound"/> if the key is absent, as it is for a retry.</summary>
    internal static Batch OfRename(ReadOnlySpan<byte> key, ReadOnlySpan<byte> destination) =>
        new Batch { _isRepeatable = true }.Add(new Request { Operation = Operation.Rename, Key = key, Value = destination });

    /// <summary>Reads when keys expire.</summary>
    internal static Batch OfDeadlines(byte[][] keys)
    {
        var batch = new Batch { _isRepeatable = true };
        foreach (byte[] key in keys)
        {
            batch.Add(new Request { Operation = Operation.Deadline, Key = key });
        }

        return batch;
    }

    /// <summary>Moves some of the postponed field deadlines of hashes back.</summary>
    internal static Batch OfFieldShifts(byte[][] keys, FieldDeadlineShift shift)
    {
        var batch = new Batch();
        byte[] argument = shift.ToBytes();
        foreach (byte[] key in keys)
        {
            byte[] call = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(argument)];
            var writer = new CallBodyWriter(call, Function.ShiftFieldDeadlines, keys: 1, arguments: 2);
            writer.Add(key);
            writer.Add(argument);
            batch.Add(new Request { Operation = Operation.Call, Key = key, Value = call });
        }

        return batch;
    }

    /// <summary>Gives a key a collection, or goes on with one that was given in part: what a listing with <see cref="ListOptions.WithElements"/> has as its value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="log">An <see cref="EditLog"/> that begins with <see cref="EditStep.Clear"/> or <see cref="EditStep.Resume"/>.</param>
    /// <param name="timeToLive">After how long the key expires; null for never, or as the part before said.</param>
    /// <param name="ifPresent">Whether the batch fails if the key is absent.</param>
    internal static Batch Build(ReadOnlySpan<byte> key, ReadOnlySpan<byte> log, TimeSpan? timeToLive, bool ifPresent = false)
    {
        byte[] call = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(log) + CallBodyWriter.SizeOf(default)];
        var writer = new CallBodyWriter(call, Function.Edit, keys: 1, arguments: 3);
        writer.Add(key);
        writer.Add(log);
        writer.Add(default);
        var batch = new Batch { _isRepeatable = true };
        if (ifPresent)
        {
            batch.Add(new Request { Operation = Operation.Check, Flags = RequestFlags.IfPresent, Key = key });
        }

        batch.Add(new Request { Operation = Operation.Call, Key = key, Value = call });
        return timeToLive is null ? batch : batch.Expire(key, timeToLive);
    }

    /// <summary>Replaces whatever a key holds with a JSON document.</summary>
    internal static Batch OfDocument(ReadOnlySpan<byte> key, ReadOnlySpan<byte> json, TimeSpan? timeToLive)
    {
        ReadOnlySpan<byte> root = "$"u8;
        byte[] call =
            new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(root) + CallBodyWriter.SizeOf(json)];
        var writer = new CallBodyWriter(call, Function.JsonSet, keys: 1, arguments: 3);
        writer.Add(key);
        writer.Add(root);
        writer.Add(json);
        Batch batch = new Batch { _isRepeatable = true }.Delete(key);
        batch.Add(new Request { Operation = Operation.Call, Key = key, Value = call });
        return timeToLive is null ? batch : batch.Expire(key, timeToLive);
    }

    /// <summary>The operations of now, on <paramref name="call"/>.</summary>
    internal Call On(Call call) =>
        call with { Key = _key, Value = _operations.ToRequest(_key.Span).Value.ToArray(), Repeatable = call.Repeatable || _isRepeatable };

    private static Expiry ExpiryOf(TimeSpan? timeToLive) => timeToLive switch
    {
        null => Expiry.Never,
        { TotalMilliseconds: < 1 } => throw new ArgumentException("the time to live must be at least 1 ms", nameof(timeToLive)),
        { } left => Expiry.After((long)left.TotalMilliseconds),
    };

    private static RequestFlags FlagsOf(Revision? condition) =>
        condition is not { } revision ? RequestFlags.None
        : revision == Revision.None ? RequestFlags.IfAbsent
        : RequestFlags.IfRevision;

    private Batch Add(in Request operation)
    {
        (FaultCode code, string detail) = operation switch
        {
            { Key.IsEmpty: true } => (FaultCode.InvalidKey, "the key is empty"),
            { Key.Length: > Limits.MaxKeyBytes } => (FaultCode.KeyTooLarge, $"the key has {operation.Key.Length} bytes"),
            _ when Count == Limits.MaxBatchOperations => (FaultCode.BadRequest, $"a batch can have at most {Count} operations"),
            _ when _operations.WouldExceed(operation.EncodedBytes) =>
                (FaultCode.ValueTooLarge, $"this operation would make the batch larger than {Limits.MaxBatchBytes} bytes"),
            _ => (FaultCode.None, string.Empty),
        };
        if (code != FaultCode.None)
        {
            throw new HoldfastException(new Fault(code, Outcome.NotApplied, detail)) { BatchIndex = Count };
        }

        _key = _key.IsEmpty ? operation.Key.ToArray() : _key;
        _operations.Add(operation);
        return this;
    }
}
