using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>XDELEX and XACKDEL, which delete entries under a <see cref="ReferencePolicy"/>.</summary>
internal static class DeletionFunctions
{
    private const int NotFound = -1;
    private const int Deleted = 1;
    private const int StillReferenced = 2;

    private static readonly WriteEffort Lookups = new(call =>
        call.TryOpenStream(call.NextKey(), out StreamEdit stream) ? call.ArgumentsLeft * (1 + stream.View.Groups.Count) : 0);

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.XDelEx, static (ref call) => Delete(ref call, acknowledges: false)) { Effort = Lookups },
        new(Function.XAckDel, static (ref call) => Delete(ref call, acknowledges: true)) { Effort = Lookups },
    ];

    /// <summary>Reads so many arguments as IDs; null for an argument that is none.</summary>
    public static StreamId?[] ReadIds(ref CallContext call, long count)
    {
        var ids = new StreamId?[count];
        for (int i = 0; i < ids.Length; i++)
        {
            ids[i] = StreamCalls.TryParseId(call.Next(), out StreamId id) ? id : null;
        }

        return ids;
    }

    private static ApplyStatus Delete(ref CallContext call, bool acknowledges)
    {
        if (!call.TryOpenStream(call.NextKey(), out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        ReadOnlySpan<byte> group = acknowledges ? call.Next() : default;
        ApplyStatus status = ReadOptions(ref call, out ReferencePolicy policy, out StreamId?[] ids);
        bool exists = acknowledges ? stream.View.TryGetGroup(group, out _) : stream.View.Exists;
        if (status != ApplyStatus.Applied || (exists && Array.Exists(ids, static id => id is null)))
        {
            return status != ApplyStatus.Applied ? status : call.RefuseId();
        }

        GroupReferences? references = policy == ReferencePolicy.Keep ? null : new GroupReferences(stream);
        StreamItem counters = stream.View.Counters;
        StreamId highest = counters.MaxDeletedId;
        call.Result.Array(ids.Length);
        foreach (StreamId id in ids.Select(static id => id ?? default))
        {
            if (!exists || (acknowledges && !stream.Take(new StreamItem { Part = StreamPart.Pending, Group = group, Id = id })))
            {
                call.Result.Integer(NotFound);
            }
            else if (references?.Release(id, policy) == false)
            {
                call.Result.Integer(StillReferenced);
            }
            else
            {
                bool isDeleted = stream.Take(new StreamItem { Part = StreamPart.Entry, Id = id });
                if (isDeleted)
                {
                    highest = id > highest ? id : highest;
                    stream.Notify(KeyEvent.XDel);
                }

                call.Result.Integer(isDeleted || acknowledges ? Deleted : NotFound);
            }
        }

        if (highest != counters.MaxDeletedId)
        {
            stream.Put(counters with { MaxDeletedId = highest });
        }

        return status;
    }

    private static ApplyStatus ReadOptions(ref CallContext call, out ReferencePolicy policy, out StreamId?[] ids)
    {
        (policy, ids) = (ReferencePolicy.Keep, []);
        bool hasPolicy = false;
        while (call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> word = call.Next();
            if (!hasPolicy && GroupReferences.ParsePolicy(word) is { } given)
            {
                (hasPolicy, policy) = (true, given);
                continue;
            }

            if (!word.Is("ids"u8) || call.ArgumentsLeft == 0)
            {
                return call.RefuseSyntax();
            }

            if (!DecimalInteger.TryParse(call.Next(), out long count) || count < 1)
            {
                return call.Refuse("Number of IDs must be a positive integer"u8);
            }

            if (count > call.ArgumentsLeft)
            {
                return call.Refuse("The `numids` parameter must match the number of arguments"u8);
            }

            ids = ReadIds(ref call, count);
        }

        return ids.Length > 0 ? ApplyStatus.Applied : call.Refuse("IDS option is required"u8);
    }
}
