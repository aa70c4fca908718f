using Holdfast.Access;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>Follows the stored users, and parses and measures only the records that have changed.</summary>
internal sealed class ParsedUsers
{
    private readonly List<UserRecord> _records = [];
    private readonly Dictionary<string, int> _sizes = new(StringComparer.Ordinal);
    private UserDirectory _directory = UserDirectory.Open;
    private long _recordBytes;

    /// <summary>The users as group 0 stores them.</summary>
    public UserState State { get; private set; } = new();

    /// <summary>The encoded size of <see cref="State"/>.</summary>
    public long Bytes => _recordBytes + new UserState
    {
        Version = State.Version,
        SessionKey = State.SessionKey,
        PreviousSessionKey = State.PreviousSessionKey,
        RotatedMs = State.RotatedMs,
        Spaces = { State.Spaces },
        RecentIds = { State.RecentIds },
    }.CalculateSize();

    /// <summary>The encoded size of a user's record; 0 if there is none.</summary>
    public int SizeOf(string name) => _sizes.GetValueOrDefault(name);

    /// <summary>Returns the users of a state of group 0, or those of an open cluster if it has none.</summary>
    public UserDirectory Follow(UserState? state)
    {
        State = state ?? new UserState();

        // A change removes a record and appends its successor, so the unchanged ones keep their order. Most are the same instances,
        // and comparing references doesn't load them into the CPU's cache.
        List<string> removed = [];
        int kept = 0;
        foreach (UserRecord record in _records)
        {
            if (kept < State.Users.Count && (ReferenceEquals(record, State.Users[kept]) || record.Equals(State.Users[kept])))
            {
                kept++;
            }
            else
            {
                removed.Add(record.Name);
                _sizes.Remove(record.Name);
                _recordBytes -= UserRecords.BytesOf(record);
            }
        }

        UserRecord[] added = [.. State.Users.Skip(kept)];
        _records.Clear();
        _records.AddRange(State.Users);
        foreach (UserRecord record in added)
        {
            _sizes[record.Name] = record.CalculateSize();
            _recordBytes += UserRecords.BytesOf(record);
        }

        return _directory = state is null ? UserDirectory.Open : new UserDirectory(
            _directory, state.Version, removed, added.Select(UserRecords.Read),
            new SessionKeys(state.SessionKey.Memory, state.PreviousSessionKey.Memory, state.RotatedMs),
            state.Spaces.Select(SpaceAccessRecords.Read));
    }
}
