using System.Buffers;
using Google.Protobuf;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Events;
using Holdfast.Runtime.Control.Libraries;
using Holdfast.Runtime.Control.Users;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.SystemGroup;

/// <summary>This node's replica of group 0, whose state is what the cluster knows of itself.</summary>
internal sealed class SystemReplica(RaftNode raft, SystemSnapshot state) : Replica(GroupId.System, raft)
{
    // Null until measured. Users and libraries can have megabytes, so other changes don't measure them again.
    private long? _userBytes;
    private long? _libraryBytes;
    private long? _otherBytes;

    /// <summary>What the cluster knows of itself; without a map until the first entry is applied.</summary>
    public SystemSnapshot State { get; private set; } = state;

    /// <inheritdoc/>
    public override long StateBytes =>
        (_userBytes ??= State.Users?.CalculateSize() ?? 0)
        + (_libraryBytes ??= State.Libraries?.CalculateSize() ?? 0)
        + (_otherBytes ??= MeasureOthers());

    /// <inheritdoc/>
    protected override void Apply(in Entry entry)
    {
        if (entry.Kind != EntryKind.Command)
        {
            return;
        }

        SystemCommand command = SystemCommand.Parser.ParseFrom(entry.Data.Span);
        if (PrecedesSiteChange(State, command))
        {
            return;
        }

        if (command.User is { } update)
        {
            // The first change, a rotation and a change with an id also affect other fields than the user's record.
            long growth = UserRecords.Apply(State, update);
            _userBytes = update is { Version: > 1, RotatedMs: 0, Id: 0, Space: null } ? _userBytes + growth : null;
        }
        else if (command.Libraries is { } libraries)
        {
            long addedBytes = LibraryRecords.Apply(State, libraries);
            _libraryBytes += addedBytes;
        }
        else
        {
            Apply(State, command);
            _otherBytes = null;
        }
    }

    /// <summary>Applies a command to a state. The first bootstrap wins: a second one, proposed by a leader that did not know, changes nothing.</summary>
    public static void Apply(SystemSnapshot state, ReadOnlySpan<byte> command) => Apply(state, SystemCommand.Parser.ParseFrom(command));

    // The proposer may not have known that the cluster had become a standby.
    private static bool PrecedesSiteChange(SystemSnapshot state, SystemCommand command) =>
        (command.User is not null || command.Libraries is not null) && command.SiteVersion != (state.Settings?.Site?.Version ?? 0);

    private static void Apply(SystemSnapshot state, SystemCommand decoded)
    {
        switch (decoded.CommandCase)
        {
            case var _ when PrecedesSiteChange(state, decoded):
                break;
            case SystemCommand.CommandOneofCase.Bootstrap when state.Map is null:
                state.Formation = decoded.Bootstrap.Formation;
                state.Map = decoded.Bootstrap.Map;
                break;
            case SystemCommand.CommandOneofCase.Bootstrap:
                break;
            case SystemCommand.CommandOneofCase.FeatureLevel when decoded.FeatureLevel <= FeatureLevels.Newest:
                state.FeatureLevel = Math.Max(state.FeatureLevel, decoded.FeatureLevel);
                break;
            case SystemCommand.CommandOneofCase.Map when ClusterMaps.Follows(decoded.Map, ClusterMaps.NewestOf(state)):
                state.NewestMap = decoded.Map;
                break;
            case SystemCommand.CommandOneofCase.Map:
                // Made for a map that has been followed by another since.
                break;
            case SystemCommand.CommandOneofCase.User:
                UserRecords.Apply(state, decoded.User);
                break;
            case SystemCommand.CommandOneofCase.Libraries:
                LibraryRecords.Apply(state, decoded.Libraries);
                break;
            case SystemCommand.CommandOneofCase.Settings:
                state.Settings = decoded.Settings.Version == (state.Settings?.Version ?? 0) + 1 ? decoded.Settings : state.Settings;
                break;
            case SystemCommand.CommandOneofCase.Events:
                state.Events ??= new EventState();
                EventRecords.Apply(state.Events, decoded.Events.Events);
                break;
            default:
                throw new UnreadableCommandException("a command that this version does not support");
        }
    }

    /// <summary>Replaces the state with that of a received snapshot.</summary>
    public void Install(ReadOnlySpan<byte> snapshot)
    {
        State = SystemSnapshot.Parser.ParseFrom(snapshot);
        (_userBytes, _libraryBytes, _otherBytes) = (null, null, null);
    }

    /// <inheritdoc/>
    public override OutgoingState BeginSnapshot() => new OutgoingSystem(State.ToByteArray());

    private int MeasureOthers() => new SystemSnapshot
    {
        Formation = State.Formation,
        Map = State.Map,
        NewestMap = State.NewestMap,
        FeatureLevel = State.FeatureLevel,
        Settings = State.Settings,
        Events = State.Events,
    }.CalculateSize();

    private sealed class OutgoingSystem(byte[] bytes) : OutgoingState
    {
        public override bool Step(int maxBytes, IBufferWriter<byte> output)
        {
            output.Write(bytes);
            return true;
        }

        public override void Dispose()
        {
            // Nothing but managed memory.
        }
    }
}
