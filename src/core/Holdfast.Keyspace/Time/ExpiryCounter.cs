using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Counts the keys and hash fields that expire in a keyspace. Not replicated.</summary>
public sealed class ExpiryCounter
{
    internal ExpiryCounter(RecentExpiries recent) => Recent = recent;

    /// <summary>The counts so far.</summary>
    public ExpiryTally Tally { get; internal set; }

    /// <summary>The keys that were counted last.</summary>
    internal RecentExpiries Recent { get; }

    /// <summary>Whether the sweep is what removes them.</summary>
    internal bool IsSweeping { get; set; }

    /// <summary>Counts a record that has expired. As in Redis, a hash whose fields expired before the key counts as those fields.</summary>
    internal void CountRecord(Record record)
    {
        if (record.HasFieldDeadlines && record.FieldTimes.LastMs - 1 < record.DeadlineMs - 1)
        {
            CountFields(record.Collection.Count);
            Recent.Add(record.Key, record.FieldTimes.LastMs);
        }
        else
        {
            Tally = Tally.Plus(new(1, IsSweeping ? 1 : 0, 0, 0));
            Recent.Add(record.Key, record.DeadlineMs);
        }
    }

    /// <summary>Counts a stored record that is about to be removed, if reads no longer see it. Returns whether that is so.</summary>
    internal bool CountIfExpired(Record stored, Record visible)
    {
        if (visible.IsNone)
        {
            CountRecord(stored);
        }

        return visible.IsNone;
    }

    internal void CountFields(long fields) => Tally = Tally.Plus(new(0, 0, fields, IsSweeping ? fields : 0));
}
