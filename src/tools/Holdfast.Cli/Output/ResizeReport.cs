using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Server;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>Describes a change of the number of partitions: its plan, its progress, and the slots that it has left behind.</summary>
internal static class ResizeReport
{
    private const int MaxListedSlots = 10;
    private const long MiB = 1 << 20;

    /// <summary>Describes the plan of a resize, and its effects on applications.</summary>
    public static IEnumerable<string> DescribePlan(ResizeView resize)
    {
        if (resize.SlotsLeft == 0)
        {
            return resize.HeavySlots.Count == 0
                ? [$"the cluster already has {Plural.Of(resize.To, "partition")}"]
                : [$"{Title(resize)}: no slot will move", .. DescribeHeavySlots(resize)];
        }

        return
        [
            $"{Title(resize)}: {Plural.Of(resize.SlotsLeft, "slot")} with about {Units.Size(resize.BytesLeft)} will move, "
                + "while clients keep running",
            .. ListSlots("these large slots will move, and the keys of each are unavailable meanwhile", resize.AcceptedSlots),
            .. DescribeHeavySlots(resize),
            "update applications that use the .NET client of 0.4.0 first: their listings and watches fail once a resize starts",
        ];
    }

    /// <summary>The progress of a resize, and the slots that were too large to move.</summary>
    public static IEnumerable<string> DescribeState(ResizeView resize) =>
        resize.SlotsLeft > 0 ? DescribeHeavySlots(resize).Prepend(DescribeProgress(resize)) : DescribeHeavySlots(resize);

    /// <summary>One line on a resize in progress.</summary>
    public static string DescribeProgress(ResizeView resize) =>
        $"{Title(resize)}: {resize.SlotsMoved} of {resize.SlotsMoved + resize.SlotsLeft} slots have moved, "
        + $"about {Units.Size(resize.BytesLeft)} to go{(resize.WaitingFor is { } reason ? $"; waiting for {reason}" : "")}";

    private static IEnumerable<string> DescribeHeavySlots(ResizeView resize)
    {
        string heading = $"these slots stay where they are, because they exceed {Units.Size(resize.MaxSlotBytes)}";
        foreach (string line in ListSlots(heading, resize.HeavySlots))
        {
            yield return line;
        }

        if (resize.HeavySlots.Where(slot => slot.Bytes <= resize.MaxMovableBytes).MaxBy(static slot => slot.Bytes) is { } largest)
        {
            // The slot may grow until the resize reaches it.
            long limitMiB = (Math.Min(largest.Bytes + (largest.Bytes / 4), resize.MaxMovableBytes) + MiB - 1) / MiB;
            yield return $"to accept that a slot's keys are unavailable while it moves, repeat '{ProgramName.Typed} cluster update "
                + $"--partitions' with --max-slot-bytes {limitMiB}MiB";
        }

        if (resize.HeavySlots.Any(slot => slot.Bytes > resize.MaxMovableBytes))
        {
            yield return $"no slot above {Units.Size(resize.MaxMovableBytes)} can move, because the nodes must buffer it whole; "
                + "make it smaller, or give the nodes more memory (the limit is 3/8 of the smallest --max-buffer-memory, up to 484 MiB)";
        }
    }

    private static IEnumerable<string> ListSlots(string heading, IReadOnlyList<HeavySlotView> slots)
    {
        if (slots.Count > 0)
        {
            yield return $"{heading}:";
        }

        foreach (HeavySlotView slot in slots.Take(MaxListedSlots))
        {
            yield return $"  slot {slot.Slot} in partition {slot.Partition}: {Units.Size(slot.Bytes)}";
        }

        if (slots.Count > MaxListedSlots)
        {
            yield return $"  and at least {slots.Count - MaxListedSlots} more";
        }
    }

    private static string Title(ResizeView resize) => $"resize from {resize.From} to {Plural.Of(resize.To, "partition")}";
}
