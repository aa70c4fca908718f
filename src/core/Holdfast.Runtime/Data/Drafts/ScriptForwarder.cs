using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>Sends scripts to a leader of their keys. They travel like writes, so they are retried and take effect once.</summary>
/// <param name="services">The runner's services.</param>
/// <param name="runHere">Takes a call that the leader has handed back.</param>
internal sealed class ScriptForwarder(ScriptServices services, Action<ScriptCall> runHere)
{
    private ArrayBufferWriter<byte> _call = new();

    /// <summary>Forwards a call; false if it has to run on this engine.</summary>
    public bool TrySend(ScriptCall call) => HomeOf(call.Keys) is { } home && TrySend(call, home, withSource: false);

    // Prefers the leader with the lowest node ID, so that most scripts whose keys span partitions meet there and share rounds.
    // A declared key may be only data, so its partition need not be available. All retries go to the same home, which has the receipt.
    private PartitionId? HomeOf(IReadOnlyList<byte[]> keys)
    {
        (uint Leader, uint Partition) home = (uint.MaxValue, uint.MaxValue);
        for (int i = 0; i < keys.Count; i++)
        {
            PartitionId partition = services.PartitionOf(services.SlotOf(keys[i]));
            (uint Leader, uint Partition) candidate = (services.Table.LeaderOf(partition)?.Value ?? uint.MaxValue, partition.Value);
            home = candidate.CompareTo(home) < 0 && !services.Availability.IsInDoubt(partition) ? candidate : home;
        }

        return home.Partition == uint.MaxValue ? null : new PartitionId(home.Partition);
    }

    private bool TrySend(ScriptCall call, PartitionId home, bool withSource)
    {
        if (call.Program is not IPortableProgram program || services.Table.LocalReplica(home) is { Serves: true })
        {
            return false;
        }

        _call.ResetWrittenCount();
        bool isSent = program.TryWriteCall(_call, withSource) && _call.WrittenCount <= IPortableProgram.MaxCallBytes;
        if (isSent)
        {
            var request = new Request { Operation = Operation.Script, Partition = home, Value = _call.WrittenSpan };
            services.Send(request, call.DeadlineMicros, (in Reply reply) => OnReply(call, home, withSource, reply), isQueued: true);
        }

        Scratch.ReleaseIfLarge(ref _call);
        return isSent;
    }

    private static int ReadResults(IKeyProgram? program, ReadOnlySpan<byte> results)
    {
        int count = 0;
        for (var reader = new ByteReader(results); !reader.IsAtEnd; program = program.Following, count++)
        {
            ((IPortableProgram)program!).ReadResult(reader.Bytes32());
        }

        return count;
    }

    private void OnReply(ScriptCall call, PartitionId home, bool hadSource, in Reply reply)
    {
        if (reply.Fault != FaultCode.None)
        {
            call.Finish(reply);
            return;
        }

        var status = (ScriptStatus)reply.Payload[0];
        if (status == ScriptStatus.Done)
        {
            int count = ReadResults(call.Program, reply.Payload[1..]);
            call.Finish(new Reply { Number = count, ServedBy = reply.ServedBy, Partition = home });
        }
        else if (status != ScriptStatus.NotLoaded || hadSource || !TrySend(call, home, withSource: true))
        {
            if (reply.Payload.Length > sizeof(ulong))
            {
                call.ResumeAsLong(ageMs: new ByteReader(reply.Payload[1..]).UInt64());
            }

            runHere(call);
        }
    }
}
