using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Redis;

namespace Holdfast.Resp;

/// <summary>Encodes a connection's large replies to DUMP on the worker's thread, while their commands stay pending.</summary>
/// <param name="context">The session.</param>
/// <param name="onEncoded">Takes a reply whose value is the finished payload, on the session's thread.</param>
internal sealed class DumpEncoder(SessionContext context, Action<Reply> onEncoded)
{
    private const int MinBytes = 1 << 20;

    /// <summary>The size of the values that are being encoded.</summary>
    public long PendingBytes { get; private set; }

    /// <summary>Takes the engine's reply; false if the caller has to encode it.</summary>
    public bool TryStart(in Reply reply)
    {
        if (reply.Payload.Length < MinBytes || reply.Fault != FaultCode.None || context.IsCall
            || context.Server.ComputeWorker is not { } worker || !new ResultReader(reply.Payload).TryRead(out ResultNode content))
        {
            return false;
        }

        var job = new Job(reply.Id, SharedArrays.Keep(content.Bytes));
        bool isStarted = worker.TryRun(job, job.Run, () => context.Output.Post(() => End(job)));
        PendingBytes += isStarted ? job.Bytes : 0;
        return isStarted;
    }

    private void End(Job job)
    {
        PendingBytes -= job.Bytes;
        if (!context.IsDisposed)
        {
            onEncoded(job.Reply);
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
