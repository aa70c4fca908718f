using System.Runtime.CompilerServices;

namespace Holdfast.Api;

/// <summary>What an operation's request says of keys.</summary>
public enum KeyUse : byte
{
    /// <summary>It names its partition.</summary>
    None,

    /// <summary>Its key, which decides its partition.</summary>
    One,

    /// <summary>Its key, and another as its value.</summary>
    Two,

    /// <summary>Its partition; its key and value are the ends of a range.</summary>
    Range,
}

/// <summary>What a write adds to what is stored, at most. It decides what is taken while there is little room.</summary>
public enum WriteNeed : byte
{
    /// <summary>Nothing: it reads or removes.</summary>
    Nothing,

    /// <summary>No value: a key gets another deadline or another name.</summary>
    NoValue,

    /// <summary>A value, or more of one.</summary>
    Value,
}

/// <summary>Where an operation may stand.</summary>
[Flags]
public enum OperationPlace : byte
{
    /// <summary>Nowhere: it isn't known.</summary>
    None = 0,

    /// <summary>As a request of its own.</summary>
    Request = 1,

    /// <summary>In a batch.</summary>
    Batch = 2,

    /// <summary>Both.</summary>
    Both = Request | Batch,
}

/// <summary>What is general about an operation, or about a function that <see cref="Operation.Call"/> or <see cref="Operation.Query"/> names.</summary>
/// <param name="Name">The name that errors give it.</param>
/// <param name="Place">Where it may stand.</param>
/// <param name="Keys">What it says of keys.</param>
public sealed record OperationRow(string Name, OperationPlace Place, KeyUse Keys)
{
    /// <summary>Whether it changes state, so that its errors carry an outcome.</summary>
    public bool IsWrite { get; init; }

    /// <summary>Whether it changes no key, though it may take its place among the writes.</summary>
    public bool OnlyReads => !IsWrite || (Access == KeyAccess.Read && OtherAccess == KeyAccess.None);

    /// <summary>The command that users' rules know it by: Redis' own, where it has one.</summary>
    public string Command { get; init; } = Name.Replace(' ', '|');

    /// <summary>Whether it says no more than if the batch that it stands in is to be done.</summary>
    public bool IsCheck { get; init; }

    /// <summary>Whether it is a step of a transaction over several partitions, which only nodes ask for.</summary>
    public bool IsStep { get; init; }

    /// <summary>Whether it is a step of a hand-over of slots, which only nodes request.</summary>
    public bool IsHandOver { get; init; }

    /// <summary>Whether it is for operators.</summary>
    public bool IsAdmin { get; init; }

    /// <summary>Whether it is about channels and who listens to them: no partition has to do with it.</summary>
    public bool IsOfChannels { get; init; }

    /// <summary>What it does with its key.</summary>
    public KeyAccess Access { get; init; }

    /// <summary>What it does with its other keys, where it has several.</summary>
    public KeyAccess OtherAccess { get; init; }

    /// <summary>What it adds to what is stored.</summary>
    public WriteNeed Needs { get; init; }

    /// <summary>Whether what it does depends on the time, so that its entry carries the leader's.</summary>
    public bool NeedsTime { get; init; }

    /// <summary>Whether its result holds values, whole or in part, so that its length grows with theirs.</summary>
    public bool ShowsValues { get; init; }

    /// <summary>The options that it can't honour, and is refused with.</summary>
    public RequestFlags Refuses { get; init; }

    /// <summary>The feature level that the log must have for it; zero if the previous release knows it.</summary>
    public uint Level { get; init; }

    /// <summary>Whether it may be a request of its own.</summary>
    public bool IsRequest => (Place & OperationPlace.Request) != OperationPlace.None;

    /// <summary>Whether a batch may hold it.</summary>
    public bool IsOfBatch => (Place & OperationPlace.Batch) != OperationPlace.None;

    /// <summary>Whether it concerns a key, or several; the others name their partition.</summary>
    public bool HasKey
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Keys is KeyUse.One or KeyUse.Two;
    }
}
