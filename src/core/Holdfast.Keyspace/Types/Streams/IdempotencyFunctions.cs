using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>XCFGSET and XIDMPRECORD, which change what a stream remembers for idempotent XADD.</summary>
internal static class IdempotencyFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.XCfgSet, Configure) { Effort = WriteEffort.AllElements },
        new(Function.XIdmpRecord, Record),
    ];

    private static ApplyStatus Configure(ref CallContext call)
    {
        ApplyStatus status = Open(call, call.NextKey(), out StreamEdit stream);
        (ulong? duration, ulong? maxMessages) = (null, null);
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> option = call.Next();
            status = call.ArgumentsLeft == 0 ? call.RefuseSyntax()
                : option.Is("idmp-duration"u8)
                    ? ReadSetting(ref call, "IDMP-DURATION"u8, StreamIdempotency.DurationLimit, "86400 seconds"u8, ref duration)
                : option.Is("idmp-maxsize"u8)
                    ? ReadSetting(ref call, "IDMP-MAXSIZE"u8, StreamIdempotency.MessageLimit, "10000 entries"u8, ref maxMessages)
                : call.RefuseSyntax();
        }

        if (status != ApplyStatus.Applied || (duration ?? maxMessages) is null)
        {
            return status != ApplyStatus.Applied ? status : call.Refuse("At least one parameter must be specified"u8);
        }

        StreamIdempotency old = stream.View.Idempotency;
        var changed = new StreamIdempotency(duration ?? old.DurationSeconds, maxMessages ?? old.MaxMessages, old.Added, old.Duplicates);
        if (changed != old)
        {
            stream.Put(new StreamItem { Part = StreamPart.Idempotency, Idempotency = changed });
            while (stream.View.AllOf(StreamPart.Produced) is { Count: > 0 } messages)
            {
                ProducedMessage.Forget(stream, messages.Start);
            }
        }

        call.Result.Ok();
        return status;
    }

    private static ApplyStatus ReadSetting(
        ref CallContext call, scoped ReadOnlySpan<byte> name, int limit, scoped ReadOnlySpan<byte> limitText, ref ulong? setting)
    {
        if (setting is not null)
        {
            return call.Refuse([.. name, .. " specified multiple times"u8]);
        }

        if (!DecimalInteger.TryParse(call.Next(), out long value))
        {
            return ApplyStatus.NotAnInteger;
        }

        setting = (ulong)value;
        return value >= 1 && value <= limit ? ApplyStatus.Applied : call.Refuse([.. name, .. " must be between 1 and "u8, .. limitText]);
    }

    /// <summary>XIDMPRECORD key producer message id.</summary>
    private static ApplyStatus Record(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> producer = call.Next();
        ReadOnlySpan<byte> name = call.Next();
        ApplyStatus status = !StreamCalls.TryParseId(call.Next(), out StreamId id) ? call.RefuseId()
            : producer.IsEmpty ? call.Refuse("producer ID must be non-empty"u8)
            : name.IsEmpty ? call.Refuse("idempotent ID must be non-empty"u8)
            : ApplyStatus.Applied;
        if (status != ApplyStatus.Applied || (status = Open(call, key, out StreamEdit stream)) != ApplyStatus.Applied)
        {
            return status;
        }

        if (!stream.View.TryGetEntry(id, out _))
        {
            return call.Refuse("No such message in stream"u8);
        }

        var message = new ProducedMessage(producer, name);
        StreamId? known = message.Find(stream.View, call.NowMs);
        if (known is null)
        {
            message.Remember(stream, id, call.NowMs);
        }
        else if (known != id)
        {
            return call.Refuse("IID already exists for this producer with a different stream ID"u8);
        }

        call.Result.Ok();
        return status;
    }

    // A script runs these on a copy of the key, where no router has checked the level.
    private static ApplyStatus Open(in CallContext call, in CallKey key, out StreamEdit stream) =>
        !call.TryOpenStream(key, out stream) ? ApplyStatus.WrongType
        : !stream.View.Exists ? call.RefuseAbsentKey()
        : !call.Rules.FollowsRedis8 ? call.Refuse("the command needs feature level 15; upgrade all nodes to raise it"u8)
        : ApplyStatus.Applied;
}
