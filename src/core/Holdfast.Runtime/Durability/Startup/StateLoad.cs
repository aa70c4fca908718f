using System.Runtime.ExceptionServices;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Storage;

namespace Holdfast.Runtime.Durability.Startup;

/// <summary>
/// Work for one thread: builds the states of a few groups of one engine, in memory of its own, with one pass over the log for all of them. It shares nothing
/// with the engine that either changes, until it is given to <see cref="Engine.Complete(StateLoad)"/>.
/// </summary>
public sealed class StateLoad
{
    private const long LargeRecordBytes = 512 << 10;

    private readonly IDisk _disk;
    private readonly KeyspaceShape _shape;
    private readonly KeptRecords? _records;
    private readonly KeyspaceArena _branch;
    private ExceptionDispatchInfo? _failure;

    internal StateLoad(
        IDisk disk, EngineIndex engine, KeyspaceShape shape, KeyspaceArena branch, KeptRecords? records, IEnumerable<GroupLoad> groups)
    {
        (_disk, EngineIndex, _shape, _branch, _records) = (disk, engine, shape, branch, records);
        Groups = [.. groups];
        _branch.BeforeGrowth = shape.CheckMemory;
    }

    /// <summary>The engine that it is for.</summary>
    public EngineIndex EngineIndex { get; }

    /// <summary>Its groups; none once it has ended.</summary>
    internal GroupLoad[] Groups { get; private set; }

    /// <summary>Does the work, once. Blocks, and doesn't throw: a failure stops the engine when that gets it.</summary>
    public void Run()
    {
        try
        {
            Array.ForEach(Groups, group => group.Begin(_disk, _branch, _shape));
            ApplyLog();
            foreach (GroupLoad group in Groups.Where(static group => group.IsWanted))
            {
                group.Keyspace?.BuildOrder();
            }
        }
        catch (Exception failure)
        {
            _failure = ExceptionDispatchInfo.Capture(failure is DiskException ? new NodeStoppedException($"the data can't be loaded: {failure.Message}", failure) : failure);
        }
    }

    /// <summary>The node ends: <see cref="Run"/> is to return soon. Any thread may say so.</summary>
    public void Abandon() => Array.ForEach(Groups, static group => group.Abandon());

    /// <summary>Makes what was built the arena's, and lets go of the files. On the engine's thread, after <see cref="Run"/>.</summary>
    /// <exception cref="NodeStoppedException">The disk failed, or the data is a newer program's.</exception>
    internal GroupLoad[] Finish(KeyspaceArena arena)
    {
        _failure?.Throw();
        return End(arena);
    }

    /// <summary>Gives back all that was built, unless it was finished. Not while it runs.</summary>
    internal void Discard(KeyspaceArena arena)
    {
        if (Groups.Length > 0)
        {
            Array.ForEach(End(arena), static group => group.Keyspace?.Dispose());
        }
    }

    private GroupLoad[] End(KeyspaceArena arena)
    {
        GroupLoad[] groups = Groups;
        Groups = [];
        arena.Join(_branch);
        _records?.Release();
        Array.ForEach(groups, static group => group.Close());
        return groups;
    }

    private void ApplyLog()
    {
        GroupLoad[] owners = [.. Groups.SelectMany(static group => group.Places.Select(_ => group))];
        RecordPlace[] places = [.. Groups.SelectMany(static group => group.Places)];
        Array.Sort(places, owners, RecordPlace.LogOrder);
        int next = 0;
        foreach (ReadOnlyMemory<byte> record in _records?.Read(_disk, places) ?? [])
        {
            if (owners[next++] is { IsWanted: true } group)
            {
                group.Apply(record);
                if (record.Length >= LargeRecordBytes)
                {
                    // Reading it has left garbage, even if no key has grown.
                    _shape.CheckMemory(comingBytes: 0);
                }
            }
            else if (!Array.Exists(Groups, static other => other.IsWanted))
            {
                return;
            }
        }
    }
}
