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
internal sealed class LeaderReservations(ScriptServices services, TransactionAge age, bool isScheduled)
{
    private const long RenewMicros = ReservationServer.HoldMicros / 2;

    private readonly Dictionary<PartitionId, ArrayBufferWriter<byte>> _keys = [];
    private readonly List<PartitionId> _inFlight = [];
    private readonly long _holder = (long)services.Random.NextUInt64();
    private long _sentMicros;

    /// <summary>Whether some leader has not yet confirmed that it applied the earlier writes to its keys.</summary>
    public bool IsWaiting => _inFlight.Count > 0;

    /// <summary>Whether this partition's leader is one of those.</summary>
    public bool WaitsFor(PartitionId partition) => _inFlight.Contains(partition);

    /// <summary>Reserves those of the keys and ranges that are not led here.</summary>
    public void Reserve(IEnumerable<byte[]> keys, List<ListedRange> ranges)
    {
        ranges.ForEach(range => Add(range.Partition, [], range.Start, range.End));
        foreach (byte[] key in keys)
        {
            Add(services.PartitionOf(services.SlotOf(key)), key);
        }

        _inFlight.AddRange(_keys.Keys);
        Send(withKeys: true);
    }

    /// <summary>Keeps the reservations from expiring during a long run.</summary>
    public void Renew()
    {
        if (services.NowMicros - _sentMicros >= RenewMicros)
        {
            Send(withKeys: true);
        }
    }

    /// <summary>Ends the reservations, if there are any.</summary>
    public void Release()
    {
        Send(withKeys: false);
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
        var writer = new ByteWriter(value.GetSpan((2 * sizeof(ulong)) + 1));
        writer.UInt64(age.Ms);
        writer.UInt64(age.Tie);
        writer.Byte(isScheduled ? (byte)1 : (byte)0);
        value.Advance(writer.Written);
        return value;
    }

    private void Send(bool withKeys)
    {
        _sentMicros = services.NowMicros;
        foreach ((PartitionId partition, ArrayBufferWriter<byte> names) in _keys)
        {
            var request = new Request { Operation = Operation.Reserve, Partition = partition, Argument = _holder };
            request.Value = withKeys ? names.WrittenSpan : default;
            services.Send(request, _sentMicros + RenewMicros, (in Reply _) => _inFlight.Remove(partition));
        }
    }
}
