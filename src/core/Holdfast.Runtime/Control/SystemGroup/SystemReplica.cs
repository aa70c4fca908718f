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
    private int? _bytes;

    /// <summary>What the cluster knows of itself; without a map until the first entry is applied.</summary>
    public SystemSnapshot State { get; private set; } = state;

    /// <inheritdoc/>
    public override long StateBytes => _bytes ??= State.CalculateSize();

    /// <inheritdoc/>
    protected override void Apply(in Entry entry)
    {
        if (entry.Kind == EntryKind.Command)
        {
            _bytes = null;
            Apply(State, entry.Data.Span);
        }
    }

    /// <summary>Applies a command to a state. The first bootstrap wins: a second one, proposed by a leader that did not know, changes nothing.</summary>
    public static void Apply(SystemSnapshot state, ReadOnlySpan<byte> command)
    {
        SystemCommand decoded = SystemCommand.Parser.ParseFrom(command);
        switch (decoded.CommandCase)
        {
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
        _bytes = null;
    }

    /// <inheritdoc/>
    public override OutgoingState BeginSnapshot() => new OutgoingSystem(State.ToByteArray());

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
