using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Checks that each connection's commands took effect in the order sent. The watches give every partition's order of writes, and
/// values are unique. So a write is a point in that order, and a read lies between the write that it saw and the key's next one.
/// A gap in a watch only widens these intervals.
/// </summary>
internal sealed class PipelineOrder
{
    /// <summary>The rule that <see cref="FindReordered"/> checks.</summary>
    public const string Rule = "a connection's commands take effect in order";

    /// <summary>The rule that <see cref="FindEarlyMessage"/> checks.</summary>
    public const string MessageRule = "a message follows the writes before it";

    /// <summary>The rule that <see cref="FindUntruthful"/> checks.</summary>
    public const string OnceRule = "a pipelined write takes effect once, and never when refused";

    /// <summary>The rule that <see cref="FindLostUpdate"/> checks.</summary>
    public const string ScriptRule = "no write comes between a script's read of a key and its write";

    private readonly Dictionary<string, List<WatchedChange>> _changes;
    private readonly ILookup<(string Key, string Value), ulong> _revisions;
    private readonly KeyChanges _places;
    private readonly Func<string, PartitionId>? _partitionOf;

    /// <param name="watches">A watch of each partition.</param>
    /// <param name="partitionOf">The partition of a key; null if slots move. Then only writes have a known partition.</param>
    public PipelineOrder(IReadOnlyList<WatchedPartition> watches, Func<string, PartitionId>? partitionOf)
    {
        _places = new KeyChanges(watches);
        _changes = KeyChanges.InOrder(watches).GroupBy(change => change.Key).ToDictionary(group => group.Key, group => group.ToList());
        _revisions = _changes.Values.SelectMany(ofKey => ofKey).ToLookup(change => (change.Key, change.Value), change => change.Revision);
        _partitionOf = partitionOf;
    }

    /// <summary>Describes the first command of a connection that took effect too early; null if there is none.</summary>
    public string? FindReordered(IReadOnlyList<PipelinedCommand> sent, bool ordersTransactions)
    {
        // How far the connection has come, in each partition and in each key's partition as seen through that key.
        Dictionary<object, (ulong Revision, PipelinedCommand? By)> reached = [];
        foreach (PipelinedCommand command in sent.Where(command => command.Outcome == CommandOutcome.Done))
        {
            if (command.Expected is { } expected && (command.Reply ?? "") != expected
                && Array.TrueForAll(command.Given, given => given.Outcome == CommandOutcome.Done))
            {
                return $"{command}, and not '{expected}' after {command.Given[^1]}";
            }

            (string Key, ulong From, ulong Until)[] places = [.. PlacesOf(command)];
            foreach ((string key, ulong from, ulong until) in places)
            {
                foreach (object scope in ScopesOf(key, from, until, inPartition: ordersTransactions || !command.MayBeSpread))
                {
                    if (reached.GetValueOrDefault(scope) is { By: { } earlier } position && position.Revision >= until)
                    {
                        return $"{command} took effect before revision {until}, and the earlier {earlier} at or after {position.Revision}"
                            + string.Concat(sent.Where(other => other.SentAt == command.SentAt).Select(other => $"\n  {other}"));
                    }
                }
            }

            foreach ((string key, ulong from, ulong until) in places)
            {
                foreach (object scope in ScopesOf(key, from, until, inPartition: !command.MayBeSpread)
                    .Where(scope => reached.GetValueOrDefault(scope).Revision < from))
                {
                    reached[scope] = (from, command);
                }
            }
        }

        return null;
    }

    /// <summary>Describes a read that followed a message and missed the write that the message announced; null if there is none.</summary>
    public string? FindEarlyMessage(IEnumerable<PipelinedCommand> reads) => reads
        .Where(read => read is { Outcome: CommandOutcome.Done, After.Outcome: CommandOutcome.Done }
            && PlacesOf(read).Any(seen => PlacesOf(read.After).Any(written => seen.Until <= written.From)))
        .Select(read => $"{read} after the message about {read.After}")
        .FirstOrDefault();

    /// <summary>Describes a write that took effect twice, or though it was refused; null if there is none.</summary>
    public string? FindUntruthful(IEnumerable<PipelinedCommand> sent) => sent
        .Where(command => command.Writes.Any(key => _revisions[(key, command.Value)].Count() > (command.Outcome == CommandOutcome.NotApplied ? 0 : 1)))
        .Select(command => command.ToString())
        .FirstOrDefault();

    /// <summary>Describes a script that replaced another value than the one it read; null if there is none.</summary>
    public string? FindLostUpdate(IEnumerable<PipelinedCommand> sent) => sent
        .Where(command => command is { Outcome: CommandOutcome.Done, Reads: { } key } && command.Writes.Contains(key)
            && PlacesOf(command).Where(place => place.Key == key).ToArray() is [var written, var read]
            && (read.Until < written.From || read.From >= written.From))
        .Select(command => command.ToString())
        .FirstOrDefault();

    private object[] ScopesOf(string key, ulong from, ulong until, bool inPartition) =>
        inPartition && (_partitionOf?.Invoke(key) ?? (from == until ? _places.At(key, from)?.Partition : null)) is { } partition
            ? [key, partition]
            : [key];

    /// <summary>For each of its keys: the partition had reached revision From when the command was done, and not Until before it.</summary>
    private IEnumerable<(string Key, ulong From, ulong Until)> PlacesOf(PipelinedCommand command)
    {
        foreach (string key in command.Writes)
        {
            foreach (ulong revision in _revisions[(key, command.Value)])
            {
                yield return (key, revision, revision);
            }
        }

        foreach ((string read, string? value) in command.IsOnPair ? [] : command.Seen)
        {
            if ((value is null ? [0UL] : _revisions[(read, value)].ToArray()) is [var seen])
            {
                yield return (read, seen, _changes.GetValueOrDefault(read)?.Find(next => next.Revision > seen)?.Revision ?? ulong.MaxValue);
            }
        }
    }
}
