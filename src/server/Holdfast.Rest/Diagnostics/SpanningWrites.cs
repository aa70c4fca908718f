using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Finds the writes, scripts and transactions whose keys are in several partitions, grouped by the keys' common prefix.</summary>
internal sealed class SpanningWrites(IRouteMap routes)
{
    private const int MaxGroups = 100;
    private const int MaxPrefixBytes = 128;
    private const int MaxHints = 3;
    private const int MaxExamples = 3;
    private const int MinCommands = 10;

    private readonly Dictionary<string, Group> _groups = [];
    private long _writes;

    /// <summary>Counts a command. A blocking pop is left out: it waits for all its keys, but changes only one.</summary>
    public void Add(ObservedCommand command)
    {
        _writes += command.IsWrite ? 1 : 0;
        if (!command.IsWrite || command.MayBlock || command.Keys.Count < 2)
        {
            return;
        }

        byte[][] onePerPartition = [.. command.Keys.DistinctBy(key => routes.PartitionOf(routes.SlotOf(key)))];
        if (onePerPartition.Length < 2)
        {
            return;
        }

        string name = $"{command.Name} {CommonPrefix(command.Keys)}";
        if (!_groups.TryGetValue(name, out Group? group))
        {
            if (_groups.Count == MaxGroups)
            {
                _groups.Remove(_groups.MinBy(static entry => entry.Value.Commands).Key);
            }

            _groups[name] = group = new Group(command.Name, [.. onePerPartition.Take(MaxExamples)]);
        }

        group.Commands++;
        group.Micros += command.EndMicros - command.StartMicros;
        group.MaxPartitions = Math.Max(group.MaxPartitions, onePerPartition.Length);
    }

    /// <summary>A hint for each of the most frequent groups.</summary>
    public IEnumerable<HintBody> Hints() => _groups.Values
        .Where(static group => group.Commands >= MinCommands).OrderByDescending(static group => group.Commands).Take(MaxHints)
        .Select(group => Hint.SpanningKeys.With(
            $"{Plural.Grouped(group.Commands, "call")} of `{group.Name.ToUpperInvariant()}` ({Hint.Percent(group.Commands, _writes)} of "
            + $"the writes) spanned up to {group.MaxPartitions} partitions, and took {Hint.Time((double)group.Micros / group.Commands)} "
            + "on average.",
            group.Examples));

    // The prefix ends at a delimiter, and before the first segment with a digit, which is usually an ID.
    private static string CommonPrefix(IReadOnlyList<byte[]> keys)
    {
        ReadOnlySpan<byte> common = KeyDatabase.NameOf(keys[0]);
        common = common[..Math.Min(common.Length, MaxPrefixBytes)];
        for (int i = 1; i < keys.Count; i++)
        {
            common = common[..common.CommonPrefixLength(KeyDatabase.NameOf(keys[i]))];
        }

        int digit = common.IndexOfAnyInRange((byte)'0', (byte)'9');
        common = digit < 0 ? common : common[..digit];
        return Encoding.Latin1.GetString(common[..(common.LastIndexOfAny(":/"u8) + 1)]);
    }

    private sealed record Group(string Name, byte[][] Examples)
    {
        public long Commands { get; set; }

        public long Micros { get; set; }

        public int MaxPartitions { get; set; }
    }
}
