using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Who sends requests through a <see cref="ClientSession"/>.</summary>
internal interface IClient
{
    /// <summary>Tells one client from another.</summary>
    int Number { get; }

    /// <summary>A node answered; the answer is on its way.</summary>
    void Answered(SimHost host, ClientAnswer answer, uint crc);
}

/// <summary>A client's session with one process of one node. It watches that the process keeps the promises of the gate.</summary>
internal sealed class ClientSession(World world, SimHost host, IClient client) : IReplySink, IBudgetedSink
{
    private readonly int _boot = host.Boot;
    private readonly HashSet<ulong> _open = [];
    private readonly Dictionary<ulong, BatchProgram> _programs = [];
    private readonly ReplyAccount _account = new(world, host);
    private IRequestSession? _session;
    private bool _submitting;

    public bool IsUsable => host.Boot == _boot && host.Node is not null;

    public SimHost Host => host;

    public Reservation? ReplyMemory => _account.Memory;

    /// <summary>Sends one request; it reaches the node after a while, unless the process ends first.</summary>
    public void Send(ulong id, ClientOperation operation, uint timeoutMs, long latency, WriteIdentity identity = default)
    {
        byte[] bytes = ClientRequest.Encode(id, operation, identity, world, timeoutMs);
        bool asProgram = operation is { Operation: Operation.Batch, IsOfOneMoment: false } && operation.Flags.HasFlag(RequestFlags.WithoutRevisions) && identity == default && id % 3 == 0;
        world.After(latency, () => host.Input(_boot, node => Submit(node, id, bytes, asProgram ? timeoutMs : null)));
    }

    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        if (_submitting)
        {
            world.Fail("replies never come from within a submit", $"n{host.Index}");
        }

        _account.Send(replies.Length);
        while (!replies.IsEmpty)
        {
            if (Reply.TryRead(replies, out Reply reply, out int consumed) != OperationStatus.Done || !_open.Remove(reply.Id))
            {
                world.Fail("each request gets exactly one whole reply", $"n{host.Index} client {client.Number} request {reply.Id}");
                return;
            }

            uint crc = Crc32C.Compute(replies[..consumed]);
            bool wasProgram = _programs.Remove(reply.Id, out BatchProgram? program);
            client.Answered(host, wasProgram && reply.Fault == FaultCode.None ? ClientAnswer.Of(ReplyOf(program!)) : ClientAnswer.Of(reply), crc);
            replies = replies[consumed..];
        }
    }

    private static Reply ReplyOf(BatchProgram program)
    {
        _ = Reply.TryRead(program.Reply, out Reply reply, out _);
        if (reply.Fault != FaultCode.None)
        {
            return reply;
        }

        // What an earlier program of the same round has written has no revision yet. Programs see a placeholder with the top bit set.
        byte[] items = reply.Payload.ToArray();
        ReadOnlySpan<byte> rest = items;
        for (int at = 0; BatchItem.TryRead(ref rest, out BatchItem item); at = items.Length - rest.Length)
        {
            if (item.Revision.Value > long.MaxValue)
            {
                items.AsSpan(at + BatchItem.RevisionAt, sizeof(ulong)).Clear();
            }
        }

        reply.Payload = items;
        return reply;
    }

    private void Submit(ISimNode node, ulong id, byte[] request, uint? programMs)
    {
        _session ??= node.Open(this);
        _open.Add(id);
        _submitting = true;
        var program = new BatchProgram(request);
        if (programMs is { } timeoutMs && _session.TryRun(id, program, [], timeoutMs))
        {
            _programs.Add(id, program);
        }
        else
        {
            _session.Submit(request);
        }

        _submitting = false;
    }
}
