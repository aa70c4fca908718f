using Google.Protobuf;
using Holdfast.Access;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>Follows the stored users, and parses and measures only the records that have changed.</summary>
internal sealed class ParsedUsers
{
    private readonly List<UserRecord> _records = [];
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

    /// <summary>Returns the users of a state of group 0, or those of an open cluster if it has none.</summary>
    public UserDirectory Follow(UserState? state)
    {
        State = state ?? new UserState();

        // A change removes a record and appends its successor, so the unchanged ones keep their order. Most are the same instances.
        List<string> removed = [];
        int kept = 0;
        for (int i = 0; i < _records.Count; i++)
        {
            if (kept == State.Users.Count || !_records[i].Equals(State.Users[kept]))
            {
                removed.Add(_records[i].Name);
                _recordBytes -= BytesOf(_records[i]);
            }
            else
            {
                _records[kept] = State.Users[kept];
                kept++;
            }
        }

        UserRecord[] added = [.. State.Users.Skip(kept)];
        _records.RemoveRange(kept, _records.Count - kept);
        _records.AddRange(added);
        _recordBytes += added.Sum(BytesOf);
        return _directory = state is null ? UserDirectory.Open : new UserDirectory(
            _directory, state.Version, removed, added.Select(UserRecords.Read),
            new SessionKeys(state.SessionKey.Memory, state.PreviousSessionKey.Memory, state.RotatedMs),
            state.Spaces.Select(SpaceAccessRecords.Read));
    }

    private static long BytesOf(UserRecord record) =>
        CodedOutputStream.ComputeTagSize(UserState.UsersFieldNumber) + CodedOutputStream.ComputeMessageSize(record);
}
