using System.Text.Json.Serialization;

namespace Holdfast.Api;

/// <summary>A change of the number of partitions (docs/adr/0085): the one in progress, the last one, or the plan of a dry run.</summary>
public sealed record ResizeView
{
    /// <summary>How many partitions owned slots when it was requested.</summary>
    public required int From { get; init; }

    /// <summary>The wanted number of partitions.</summary>
    public required int To { get; init; }

    /// <summary>How many slots have moved.</summary>
    public int SlotsMoved { get; init; }

    /// <summary>How many slots have yet to move, not counting the heavy ones. Zero once the resize has ended.</summary>
    public int SlotsLeft { get; init; }

    /// <summary>An estimate of the bytes in the slots that have yet to move.</summary>
    public long BytesLeft { get; init; }

    /// <summary>A slot with more bytes stays where it is.</summary>
    public long MaxSlotBytes { get; init; }

    /// <summary>The highest <see cref="MaxSlotBytes"/> that the nodes' memory allows.</summary>
    public long MaxMovableBytes { get; init; }

    /// <summary>The slots that would have to move, but are too large, the largest first. A plan names up to 32 per partition.</summary>
    public IReadOnlyList<HeavySlotView> HeavySlots { get; init; } = [];

    /// <summary>The slots that have yet to move, and do so only because the operator has raised the limit. The largest is first.</summary>
    public IReadOnlyList<HeavySlotView> AcceptedSlots { get; init; } = [];

    /// <summary>Completes the sentence "waiting for …"; null while slots move, and after the end.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? WaitingFor { get; init; }

    /// <summary>In a dry run: the reason why the request would be refused. Otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Refusal { get; init; }
}

/// <summary>A large slot. Clients would wait for its keys while it moves.</summary>
/// <param name="Slot">The slot.</param>
/// <param name="Partition">The partition that owns it.</param>
/// <param name="Bytes">Its size when it was last measured.</param>
public sealed record HeavySlotView(int Slot, uint Partition, long Bytes);
