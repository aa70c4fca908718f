using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Scripting.Copies;

namespace Holdfast.Runtime.Data.Scripting.Remote;

/// <summary>
/// The keys that one attempt has reserved at the leaders on other engines (<see cref="ReservationServer"/>). A request that fails is
/// ignored, because reservations only make the commit more likely to pass.
/// </summary>
internal sealed class LeaderReservations(ScriptServices services, TransactionAge age, ReservationFlags flags)
{
    private const long RenewMicros = ReservationServer.HoldMicros / 2;

    /// <summary>More keys are not repeated in a renewal, unless a leader no longer knows their holder.</summary>
    private const int MaxRepeatedBytes = 4 << 10;

    private readonly Dictionary<PartitionId, ArrayBufferWriter<byte>> _keys = [];
    private readonly List<PartitionId> _inFlight = [];
    private readonly long _holder = (long)services.Random.NextUInt64();
    private long _sentMicros;
    private bool _hasExpired;

    /// <summary>Whether some leader has not yet confirmed that it applied the earlier writes to its keys.</summary>
    public bool IsWaiting => _inFlight.Count > 0;

    /// <summary>Whether this partition's leader is one of those.</summary>
    public bool WaitsFor(PartitionId partition) => _inFlight.Contains(partition);

    /// <summary>Until when it is known to have waited for older holders; zero if it has not.</summary>
    public long LastQueuedMicros { get; private set; }

    /// <summary>Reserves those of the keys and ranges that are not led here.</summary>
    public void Reserve(IEnumerable<byte[]> keys, List<ListedRange> ranges)
    {
        ranges.ForEach(range => Add(range.Partition, [], range.Start, range.End));
        foreach (byte[] key in keys)
        {
            Add(services.PartitionOf(services.SlotOf(key)), key);
        }

        _sentMicros = services.NowMicros;
        _inFlight.AddRange(_keys.Keys);
        _inFlight.ForEach(AwaitLeader);
    }

    /// <summary>Reserves further keys, without waiting for their leaders.</summary>
    public void Extend(List<ScriptKey> keys)
    {
        keys.ForEach(key => Add(key.Partition, key.Name));
        foreach (PartitionId partition in keys.Select(static key => key.Partition).Distinct().Where(_keys.ContainsKey))
        {
            Send(partition, _keys[partition].WrittenSpan, static (in Reply _) => { });
        }
    }

    /// <summary>Keeps the reservations from expiring during a long run.</summary>
    public void Renew()
    {
        if (services.NowMicros - _sentMicros < RenewMicros && !_hasExpired)
        {
            return;
        }

        foreach ((PartitionId partition, ArrayBufferWriter<byte> names) in _keys)
        {
            bool hasKeys = _hasExpired || names.WrittenCount <= MaxRepeatedBytes;
            Send(partition, hasKeys ? names.WrittenSpan : names.WrittenSpan[..ReservationServer.HeaderBytes], (in Reply reply) =>
                _hasExpired |= !hasKeys && reply is { Fault: FaultCode.None, Number: ReservationServer.Unknown });
        }

        (_sentMicros, _hasExpired) = (services.NowMicros, false);
    }

    /// <summary>Ends the reservations, if there are any.</summary>
    public void Release()
    {
        foreach (PartitionId partition in _keys.Keys)
        {
            Send(partition, value: default, static (in Reply _) => { });
        }

        _keys.Clear();
    }

    private void Add(PartitionId partition, params ReadOnlySpan<byte[]> fields)
    {
        if (services.Table.LocalReplica(partition) is { Serves: true } || services.Availability.IsInDoubt(partition))
        {
            return;
        }

        ArrayBufferWriter<byte> names = _keys.GetValueOrDefault(partition) ?? (_keys[partition] = BeginRequest());
        if (names.WrittenCount + fields[^1].Length >= services.Limits.CommitBytes)
        {
            return;
        }

        foreach (byte[] field in fields)
        {
            BinaryPrimitives.WriteInt32LittleEndian(names.GetSpan(sizeof(int)), field.Length);
            names.Advance(sizeof(int));
            names.Write(field);
        }
    }

    private ArrayBufferWriter<byte> BeginRequest()
    {
        var value = new ArrayBufferWriter<byte>();
        var writer = new ByteWriter(value.GetSpan(ReservationServer.HeaderBytes));
        writer.UInt64(age.Ms);
        writer.UInt64(age.Tie);
        writer.Byte((byte)flags);
        value.Advance(writer.Written);
        return value;
    }

    private void AwaitLeader(PartitionId partition) => Send(partition, _keys[partition].WrittenSpan, (in Reply reply) =>
    {
        if (reply is { Fault: FaultCode.None, Number: ReservationServer.Queued } && _keys.ContainsKey(partition))
        {
            LastQueuedMicros = services.NowMicros;
            AwaitLeader(partition);
        }
        else
        {
            // The attempt's time starts when its turn has come.
            LastQueuedMicros = LastQueuedMicros > 0 && reply.Fault == FaultCode.None ? services.NowMicros : LastQueuedMicros;
            _inFlight.Remove(partition);
        }
    });

    private void Send(PartitionId partition, ReadOnlySpan<byte> value, ReplyHandler onReply) => services.Send(
        new Request { Operation = Operation.Reserve, Partition = partition, Argument = _holder, Value = value },
        services.NowMicros + RenewMicros, onReply);
}
