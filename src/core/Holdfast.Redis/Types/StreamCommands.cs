using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>
/// The commands that repeat the steps of a stream's <see cref="EditLog"/> at another server. Commands can't set when a consumer was last seen, nor make an entry pending that
/// was deleted. Not thread-safe.
/// </summary>
internal sealed class StreamCommands(CommandSequence commands) : CommandSequence.IHeldCommands
{
    private const int MostIds = 1_000;

    // A command that takes more IDs, as long as the words around them are the same.
    private readonly List<RedisWord> _ids = [];
    private RedisWord[] _before = [];
    private RedisWord[] _after = [];

    // Each XADD may trim and changes the counters, but only the last of those needs a command.
    private RedisWord[]? _trim;
    private RedisWord[]? _counters;
    private bool _hasAdded;
    private (ulong DurationSeconds, ulong MaxMessages) _settings;

    private RedisWord Key => commands.Key;

    /// <summary>Adds a step; false when it is none of a stream.</summary>
    public bool TryAdd(in EditItem step)
    {
        if (!StreamItem.TryRead(step, out StreamItem item))
        {
            return false;
        }

        switch (item.Part)
        {
            case StreamPart.Entry:
                AddEntry(step.Step, item);
                break;
            case StreamPart.Counters:
                AddCounters(step.Step, item);
                break;
            case StreamPart.Idempotency or StreamPart.Produced when commands.Target.KeepsProducers && step.Step != EditStep.Take:
                AddOfProducers(item);
                break;
            default:
                AddOfGroup(step.Step, item);
                break;
        }

        return true;
    }

    /// <summary>Gives the commands that were held back.</summary>
    public void End()
    {
        Close();
        foreach (RedisWord[] command in new[] { _trim, _counters }.OfType<RedisWord[]>())
        {
            commands.Emit(command);
        }
    }

    private static bool AreSame(RedisWord[] left, RedisWord[] right) => left.Length == right.Length && left.Zip(right).All(static pair => pair.First.Bytes.Span.SequenceEqual(pair.Second.Bytes.Span));

    private void AddEntry(EditStep step, in StreamItem entry)
    {
        if (step == EditStep.Trim)
        {
            _trim = entry.Id.Next is { } kept ? ["XTRIM", Key, "MINID", kept.ToString()] : ["XTRIM", Key, "MAXLEN", 0];
        }
        else if (step == EditStep.Take)
        {
            Extend(["XDEL", Key], entry.Id, []);
        }
        else
        {
            List<RedisWord> words = ["XADD", Key, entry.Id.ToString()];
            for (var fields = new StreamFields(entry.Fields); fields.TryRead(out ReadOnlySpan<byte> text);)
            {
                words.Add(text.ToArray());
            }

            Add([.. words]);
            _hasAdded = true;
        }
    }

    private void AddCounters(EditStep step, in StreamItem counters)
    {
        if (step == EditStep.Add && !_hasAdded)
        {
            // A group that is created and destroyed at once leaves an empty stream, and changes none that exists.
            Add(["XGROUP", "CREATE", Key, commands.UniqueWord, "0", "MKSTREAM"]);
            Add(["XGROUP", "DESTROY", Key, commands.UniqueWord]);
        }

        // XSETID may have lowered the last ID below a deleted one, yet refuses to set them so.
        StreamId deleted = counters.MaxDeletedId < counters.Id ? counters.MaxDeletedId : counters.Id;
        _counters = ["XSETID", Key, counters.Id.ToString(), .. SinceRedis7("ENTRIESADDED", counters.Count, "MAXDELETEDID", deleted.ToString())];
    }

    private void AddOfProducers(in StreamItem item)
    {
        if (item.Part == StreamPart.Produced)
        {
            Add(["XIDMPRECORD", Key, item.Producer.ToArray(), item.Message.ToArray(), item.Id.ToString()]);
        }
        else if (_settings != (item.Idempotency.DurationSeconds, item.Idempotency.MaxMessages))
        {
            _settings = (item.Idempotency.DurationSeconds, item.Idempotency.MaxMessages);
            Add(["XCFGSET", Key, "IDMP-DURATION", (long)_settings.DurationSeconds, "IDMP-MAXSIZE", (long)_settings.MaxMessages]);
        }
    }

    private void AddOfGroup(EditStep step, in StreamItem item)
    {
        (byte[] group, byte[] consumer) = (item.Group.ToArray(), item.Consumer.ToArray());
        switch (item.Part, step)
        {
            case (StreamPart.Group, EditStep.Take):
                Add(["XGROUP", "DESTROY", Key, group]);
                break;
            case (StreamPart.Group, _):
                Add(["XGROUP", step == EditStep.Add ? "CREATE" : "SETID", Key, group, item.Id.ToString(), .. SinceRedis7("ENTRIESREAD", item.Count)]);
                break;
            case (StreamPart.Consumer, EditStep.Take):
                Add(["XGROUP", "DELCONSUMER", Key, group, consumer]);
                break;
            case (StreamPart.Consumer, EditStep.Add):
                // Reading its own pending entries, of which it has none yet, makes a consumer in all versions.
                Add(commands.Target.IsBeforeRedis7
                    ? ["XREADGROUP", "GROUP", group, consumer, "STREAMS", Key, "0"]
                    : ["XGROUP", "CREATECONSUMER", Key, group, consumer]);
                break;
            case (StreamPart.Pending, EditStep.Take):
                Extend(["XACK", Key, group], item.Id, []);
                break;
            case (StreamPart.Pending, _) when item.IsReleased && commands.Target.HasXNack:
                Add(["XNACK", Key, group, "FAIL", "IDS", 1, item.Id.ToString(), "RETRYCOUNT", item.Count, "FORCE"]);
                break;
            case (StreamPart.Pending, _):
                Extend(["XCLAIM", Key, group, consumer, 0], item.Id, ["TIME", (long)item.TimeMs, "RETRYCOUNT", item.Count, "FORCE", "JUSTID"]);
                break;
            default:
                break;
        }
    }

    private RedisWord[] SinceRedis7(params RedisWord[] words) => commands.Target.IsBeforeRedis7 ? [] : words;

    private void Extend(RedisWord[] before, StreamId id, RedisWord[] after)
    {
        if (_ids.Count == MostIds || !AreSame(before, _before) || !AreSame(after, _after))
        {
            Close();
            (_before, _after) = (before, after);
        }

        _ids.Add(id.ToString());
    }

    private void Add(RedisWord[] command)
    {
        Close();
        commands.Emit(command);
    }

    private void Close()
    {
        if (_ids.Count > 0)
        {
            commands.Emit([.. _before, .. _ids, .. _after]);
            _ids.Clear();
        }
    }
}
