using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Server;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>Describes a change of the number of partitions: its plan, its progress, and the slots that it has left behind.</summary>
internal static class ResizeReport
{
    private const string SlotLimit = "up to a sixteenth of the smallest node's --max-buffer-memory";

    /// <summary>Describes the plan of a resize, and its effects on applications.</summary>
    public static IEnumerable<string> DescribePlan(ResizeView resize)
    {
        if (resize.SlotsLeft == 0)
        {
            yield return $"the cluster already has {Plural.Of(resize.To, "partition")}";
            yield break;
        }

        yield return $"{Title(resize)}: {Plural.Of(resize.SlotsLeft, "slot")} with about {Units.Size(resize.BytesLeft)} will move, "
            + "while clients keep running";
        yield return $"a slot with more than {Units.Size(resize.MaxSlotBytes)} stays where it is, because its keys would be unavailable "
            + "for too long; a higher --max-slot-bytes accepts that pause, " + SlotLimit;
        yield return "update applications that use the .NET client of 0.4.0 first: their listings and watches fail once a resize starts";
    }

    /// <summary>The progress of a resize, and the slots that were too large to move.</summary>
    public static IEnumerable<string> DescribeState(ResizeView resize)
    {
        if (resize.SlotsLeft > 0)
        {
            yield return DescribeProgress(resize);
        }

        if (resize.HeavySlots.MaxBy(static slot => slot.Bytes) is { } largest)
        {
            yield return $"{Plural.Of(resize.HeavySlots.Count, "slot was", "slots were")} too large to move; the largest is slot "
                + $"{largest.Slot} in partition {largest.Partition}, with {Units.Size(largest.Bytes)}";
            yield return $"to move such slots, and accept a pause for their keys, repeat '{ProgramName.Typed} cluster update "
                + "--partitions' with a higher --max-slot-bytes, " + SlotLimit;
        }
    }

    /// <summary>One line on a resize in progress.</summary>
    public static string DescribeProgress(ResizeView resize) =>
        $"{Title(resize)}: {resize.SlotsMoved} of {resize.SlotsMoved + resize.SlotsLeft} slots have moved, "
        + $"about {Units.Size(resize.BytesLeft)} to go{(resize.WaitingFor is { } reason ? $"; waiting for {reason}" : "")}";

    private static string Title(ResizeView resize) => $"resize from {resize.From} to {Plural.Of(resize.To, "partition")}";
}
