using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp;

// Scripts run in the engine, on copies of their keys.
public sealed partial class RespSession
{
    /// <summary>Makes the command at hand pending on a script, or queues it.</summary>
    internal void Run(ScriptRun run)
    {
        if (Transaction.IsTaking)
        {
            Transaction.Take(run);
        }
        else
        {
            Begin(run, run.KeyNames);
            Gather(new ScriptReply(run) { Number = NextNumber, IsWrite = !run.IsReadOnly, Outstanding = 1 }, exclusive: true);
        }
    }

    /// <summary>Sends requests whose replies nobody needs.</summary>
    internal void Forward(ReadOnlySpan<byte> requests) => _requests.Write(requests);

    private void SendWithScripts(TransactionQueue queue, byte[] operations, byte[] key, bool isWrite)
    {
        var run = new TransactionRun(operations, key, queue.Scripts);
        Begin(run, [.. key.Length > 0 ? [key] : (byte[][])[], .. queue.Scripts.SelectMany(script => script.Run.KeyNames)]);
        Gather(new TransactionReply(queue) { Number = NextNumber, IsWrite = isWrite, Outstanding = 1, Run = run }, exclusive: true);
        TakeQueuedDatabase();
    }

    private void Begin(IKeyProgram program, IReadOnlyList<byte[]> keys)
    {
        // What came before it is to take effect before it.
        HandOver();
        Tracking?.OnScripts();
        Invariant.Require(_gate.TryRun(RequestId.Of(NextNumber, 0), program, keys, Options.RequestTimeoutMs), "nodes and proxies run programs");
    }
}
