using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>XGROUP: the functions that make and remove a stream's groups and consumers.</summary>
internal static class GroupFunctions
{
    public static FunctionImplementation[] All { get; } =
    [
        new(Function.XGroupCreate, Create),
        new(Function.XGroupSetId, SetId),
        new(Function.XGroupDestroy, Destroy) { Effort = WriteEffort.AllElements },
        new(Function.XGroupCreateConsumer, CreateConsumer),
        new(Function.XGroupDelConsumer, DeleteConsumer) { Effort = WriteEffort.AllElements },
    ];

    private static ApplyStatus Create(ref CallContext call)
    {
        CallKey key = call.NextKey();
        StreamSettings settings = call.NextStreamSettings();
        ReadOnlySpan<byte> group = call.Next();
        ReadOnlySpan<byte> position = call.Next();
        bool hasTooMany = call.ArgumentsLeft > 3;
        ApplyStatus status = ReadOptions(ref call, isCreating: true, out bool makesStream, out long read);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (!call.TryOpenStream(key, out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        StreamId id = stream.View.Counters.Id;
        status = !stream.View.Exists && !makesStream ? RefuseAbsentStream(call)
            : hasTooMany ? RefuseForm(call, isCreating: true)
            : position is not [(byte)'$'] && !StreamCalls.TryParseId(position, out id) ? call.RefuseId()
            : group.Length > StreamItem.MaxNameBytes ? call.RefuseLongName()
            : stream.View.TryGetGroup(group, out _) ? call.Refuse("BUSYGROUP Consumer Group name already exists"u8)
            : status;
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (!stream.View.Exists)
        {
            stream.Put(new StreamItem { Part = StreamPart.Counters });
            stream.InitializeIfNew(settings);
        }

        stream.Put(new StreamItem { Part = StreamPart.Group, Group = group, Id = id, Count = LimitRead(call, stream, read) });
        call.Result.Ok();
        return status;
    }

    private static ApplyStatus SetId(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> group = call.Next();
        ReadOnlySpan<byte> position = call.Next();
        bool hasTooMany = call.ArgumentsLeft > 2;
        ApplyStatus status = ReadOptions(ref call, isCreating: false, out _, out long read);
        if (status != ApplyStatus.Applied || (status = OpenGroup(call, key, group, out StreamEdit stream)) != ApplyStatus.Applied)
        {
            return status;
        }

        StreamId id = stream.View.Counters.Id;
        if (hasTooMany || (position is not [(byte)'$'] && !StreamCalls.TryParseIdOrEnd(position, out id)))
        {
            return hasTooMany ? RefuseForm(call, isCreating: false) : call.RefuseId();
        }

        stream.Put(new StreamItem { Part = StreamPart.Group, Group = group, Id = id, Count = LimitRead(call, stream, read) });
        call.Result.Ok();
        return status;
    }

    private static ApplyStatus Destroy(ref CallContext call)
    {
        if (!call.TryOpenStream(call.NextKey(), out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        if (!stream.View.Exists)
        {
            return RefuseAbsentStream(call);
        }

        call.Result.Integer(stream.Take(new StreamItem { Part = StreamPart.Group, Group = call.Next() }) ? 1 : 0);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus CreateConsumer(ref CallContext call)
    {
        CallKey key = call.NextKey();
        var consumer = new StreamItem { Part = StreamPart.Consumer, Group = call.Next(), Consumer = call.Next(), TimeMs = call.NowMs };
        ApplyStatus status = OpenGroup(call, key, consumer.Group, out StreamEdit stream);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (consumer.Consumer.Length > StreamItem.MaxNameBytes)
        {
            return call.RefuseLongName();
        }

        consumer = call.Rules.FollowsRedis8 ? consumer with { ActiveMs = StreamItem.NeverActive } : consumer;
        call.Result.Integer(!stream.View.TryGet(consumer, out _) && stream.Put(consumer) ? 1 : 0);
        return status;
    }

    private static ApplyStatus DeleteConsumer(ref CallContext call)
    {
        CallKey key = call.NextKey();
        var consumer = new StreamItem { Part = StreamPart.Consumer, Group = call.Next(), Consumer = call.Next() };
        ApplyStatus status = OpenGroup(call, key, consumer.Group, out StreamEdit stream);
        if (status == ApplyStatus.Applied)
        {
            long owned = stream.View.OwnedBy(consumer.Group, consumer.Consumer).Count;
            call.Result.Integer(stream.Take(consumer) || !call.Rules.FollowsRedis8 ? owned : 0);
        }

        return status;
    }

    private static long LimitRead(in CallContext call, StreamEdit stream, long read) =>
        call.Rules.FollowsRedis8 ? Math.Min(read, stream.View.Counters.Count) : read;

    private static ApplyStatus OpenGroup(in CallContext call, in CallKey key, ReadOnlySpan<byte> group, out StreamEdit stream) =>
        !call.TryOpenStream(key, out stream) ? ApplyStatus.WrongType
        : !stream.View.Exists ? RefuseAbsentStream(call)
        : !stream.View.TryGetGroup(group, out _) ? call.RefuseGroup(key, group)
        : ApplyStatus.Applied;

    private static ApplyStatus ReadOptions(ref CallContext call, bool isCreating, out bool makesStream, out long read)
    {
        (makesStream, read) = (false, StreamItem.UnknownCount);
        ApplyStatus status = ApplyStatus.Applied;
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> word = call.Next();
            if (isCreating && word.Is("mkstream"u8))
            {
                makesStream = true;
                continue;
            }

            status = !word.Is("entriesread"u8) || call.ArgumentsLeft == 0 ? RefuseForm(call, isCreating)
                : !DecimalInteger.TryParse(call.Next(), out read) ? ApplyStatus.NotAnInteger
                : read < StreamItem.UnknownCount ? call.Refuse("value for ENTRIESREAD must be positive or -1"u8)
                : status;
        }

        return status;
    }

    private static ApplyStatus RefuseForm(in CallContext call, bool isCreating) => call.RefuseSubcommand("XGROUP"u8, isCreating ? "CREATE"u8 : "SETID"u8);

    private static ApplyStatus RefuseAbsentStream(in CallContext call) =>
        call.Refuse("The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically."u8);
}
