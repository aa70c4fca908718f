using System.Collections.Immutable;

namespace Holdfast.Simulation.Tests.HandOverModel;

/// <summary>
/// A state of the model of docs/adr/0085. There are two partitions and two slots, with one key each. Slot 0 starts in partition 0 and
/// is the one that moves. Slot 1 stays in partition 1. A write appends its letter to the key of slot 0.
/// </summary>
internal sealed record ModelState
{
    public Layout Map { get; init; }

    /// <summary>The router's copy of the map, which can be out of date for any time.</summary>
    public Layout Router { get; init; }

    /// <summary>Partition 0 starts with the higher revision, so a target that doesn't raise its own lowers the key's.</summary>
    public Pair<Partition> Partitions { get; init; } = new(new() { Key = new Key("", 5), Revision = 5 }, new());

    /// <summary>Every request that was ever sent. Each can arrive at any later time, any number of times, or never.</summary>
    public ValueList<Message> Sent { get; init; } = new([]);

    /// <summary>The client's requests so far, by number.</summary>
    public ValueList<Call> Calls { get; init; } = new([]);

    /// <summary>How many entries of each history the watch has passed.</summary>
    public Pair<int> WatchPosition { get; init; }

    public string WatchedWrites { get; init; } = "";

    /// <summary>The value that the key must have. Only the checks read it.</summary>
    public string TrueValue { get; init; } = "";

    /// <summary>The check that the last step failed.</summary>
    public Hole? Hole { get; init; }

    public ModelState With(int number, Partition partition) => this with { Partitions = Partitions.With(number, partition) };

    public ModelState With(int number, Call call) => this with { Calls = new(Calls.Items.SetItem(number, call)) };

    // Sorted, so that the order of sending doesn't make states differ.
    public ModelState Send(Message message) =>
        Sent.Items.Contains(message) ? this : this with { Sent = new([.. Sent.Items.Append(message).OrderBy(sent => sent.GetHashCode())]) };

    public ModelState Require(bool holds, Hole otherwise) => holds ? this : this with { Hole = Hole ?? otherwise };
}

/// <summary>The owner of slot 0, the version of each partition, and whether a move is announced.</summary>
internal readonly record struct Layout(int Owner, Pair<int> Versions, bool IsMoving)
{
    public int Version => Math.Max(Versions.First, Versions.Second);

    public Move Move => new(Version + 1, Owner);
}

internal readonly record struct Move(int Id, int Source)
{
    public int Target => 1 - Source;
}

internal readonly record struct Key(string Value, int Revision);

internal readonly record struct Parcel(Move Move, Key Key, int SourceRevision);

/// <summary>An entry of a change history: a write's letter, or the marker of a move.</summary>
internal readonly record struct Change(char? Letter, Move? Marker);

internal sealed record Partition
{
    /// <summary>The key of slot 0; null if the partition doesn't own that slot.</summary>
    public Key? Key { get; init; }

    public int Version { get; init; }

    public int Revision { get; init; }

    /// <summary>Whether its last Give gave the slot.</summary>
    public bool HasGiven { get; init; }

    public Parcel? Parcel { get; init; }

    /// <summary>The stored results of the client's numbered writes.</summary>
    public Pair<Result> Results { get; init; }

    public FlushPhase Flush { get; init; }

    public ValueList<Change> History { get; init; } = new([]);
}

internal enum FlushPhase
{
    None,
    Prepared,
    Finished,
}

internal enum Result
{
    None,
    Done,
    Moved,
}

/// <summary>A client's request: the layout that it was sent with, each partition's reply to a round, and the keys counted so far.</summary>
internal readonly record struct Call(
    CallKind Kind, Layout Layout, Result Result = Result.None, Pair<bool> HasReplied = default, int Keys = 0);

internal enum CallKind
{
    Write,
    Read,
    Count,
    Flush,
}

/// <summary>A request to a partition, or to group 0 for <see cref="End"/>.</summary>
internal abstract record Message;

internal sealed record Give(Move Move) : Message;

internal sealed record Take(Parcel Parcel) : Message;

internal sealed record Drop(Move Move) : Message;

internal sealed record End(Move Move, bool HasGiven) : Message;

internal sealed record CallPart(int Call, int Partition) : Message;

internal sealed record FinishFlush(int Partition, bool IsCommitted) : Message;

internal readonly record struct Pair<T>(T First, T Second)
{
    public T this[int index] => index == 0 ? First : Second;

    public Pair<T> With(int index, T value) => index == 0 ? new(value, Second) : new(First, value);
}

/// <summary>An immutable list that is compared by its items.</summary>
internal readonly record struct ValueList<T>(ImmutableArray<T> Items)
{
    public ValueList<T> Add(T item) => new(Items.Add(item));

    public bool Equals(ValueList<T> other) => Items.SequenceEqual(other.Items);

    public override int GetHashCode() => Items.Aggregate(0, static (hash, item) => HashCode.Combine(hash, item));
}
