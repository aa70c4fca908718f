using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Redis;

namespace Holdfast.Resp;

/// <summary>Encodes a connection's large values in the RDB format on the worker's thread, while their commands stay pending.</summary>
/// <param name="context">The session.</param>
/// <param name="onEncoded">Takes the reply for finished work, on the session's thread.</param>
internal sealed class DumpEncoder(SessionContext context, Action<Reply> onEncoded)
{
    /// <summary>A smaller value takes only a few milliseconds.</summary>
    public const int MinBytes = 1 << 20;

    /// <summary>The size of the values that are being encoded.</summary>
    public long PendingBytes { get; private set; }

    /// <summary>Takes the engine's reply to DUMP; false if the caller has to encode it.</summary>
    public bool TryStart(in Reply reply)
    {
        if (reply.Payload.Length < MinBytes || reply.Fault != FaultCode.None
            || context.Server.ComputeWorker is null || !new ResultReader(reply.Payload).TryRead(out ResultNode content))
        {
            return false;
        }

        var job = new Job(reply.Id, SharedArrays.Keep(content.Bytes));
        return TryRun(job.Bytes, job.Run, () => onEncoded(job.Reply));
    }

    /// <summary>Runs work for a gathered reply, which then gets an empty reply, even if the work threw. False if nothing runs.</summary>
    /// <param name="id">The ID of that reply.</param>
    /// <param name="bytes">The memory to count meanwhile.</param>
    /// <param name="work">It can outlast the connection, so it must use neither the session nor its buffers.</param>
    public bool TryStart(ulong id, int bytes, Action work) => TryRun(bytes, work, () => onEncoded(new Reply { Id = id }));

    private bool TryRun(int bytes, Action work, Action done)
    {
        bool isStarted = context.Server.ComputeWorker is { } worker
            && worker.TryRun(new object(), work, () => context.Output.Post(() => End(bytes, done)));
        PendingBytes += isStarted ? bytes : 0;
        return isStarted;
    }

    private void End(int bytes, Action done)
    {
        PendingBytes -= bytes;
        if (!context.IsDisposed)
        {
            done();
        }
    }

    private sealed class Job(ulong id, ArraySegment<byte> content)
    {
        private ArraySegment<byte> _payload;
        private string? _error = "DUMP failed because of an internal error; see the server's log";

        public int Bytes => content.Count;

        public Reply Reply => _error is null
            ? new Reply { Id = id, Flags = ReplyFlags.Found, Payload = _payload }
            : new Reply { Id = id, Fault = FaultCode.InvalidArgument, Payload = Encoding.UTF8.GetBytes(_error) };

        public void Run()
        {
            try
            {
                // The connection sends a shared array without copying it.
                (_payload, _error) = (SharedArrays.Keep(DumpPayload.Write(content)), null);
            }
            catch (FormatException malformed)
            {
                _error = malformed.Message;
            }
        }
    }
}
