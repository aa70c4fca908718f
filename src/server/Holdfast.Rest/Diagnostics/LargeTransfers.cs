using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Finds commands that transfer at least 1 MiB for a single key.</summary>
internal sealed class LargeTransfers
{
    private const int MinBytes = 1 << 20;
    private const int MaxExamples = 3;

    private (byte[] Key, long Bytes)[] _largest = [];
    private long _commands;
    private long _micros;

    /// <summary>Counts a command.</summary>
    public void Add(ObservedCommand command)
    {
        if (command is { Keys.Count: 1, Bytes: >= MinBytes, MayBlock: false })
        {
            _commands++;
            _micros += command.EndMicros - command.StartMicros;
            _largest =
            [
                .. _largest.Append((Key: command.Keys[0], command.Bytes)).OrderByDescending(static one => one.Bytes)
                    .DistinctBy(static one => Convert.ToHexString(one.Key)).Take(MaxExamples),
            ];
        }
    }

    /// <summary>A hint with the largest keys, if there was such a command.</summary>
    public IEnumerable<HintBody> Hints()
    {
        if (_commands > 0)
        {
            string largest = ((double)_largest[0].Bytes / MinBytes).ToString("0.0", CultureInfo.InvariantCulture);
            yield return Hint.LargeValues.With(
                $"{Plural.Grouped(_commands, "command")} transferred 1 MiB or more (at most {largest} MiB), "
                + $"and took {Hint.Time((double)_micros / _commands)} on average.",
                _largest.Select(static one => one.Key));
        }
    }
}
