using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>A connection that pipelines GET, SET and MSET as requests of the native protocol.</summary>
internal sealed class NativePipeline(World world, SimHost host, SeededRandom random)
    : PipelineConnection(world, host, random), IReplySink, IBudgetedSink
{
    private IRequestSession? _session;
    private byte[] _input = [];

    /// <inheritdoc/>
    public override bool OrdersTransactions => false;

    /// <inheritdoc/>
    public bool IsPipelined => true;

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        Account.Send(replies.Length);
        for (; Reply.TryRead(replies, out Reply reply, out int used) == OperationStatus.Done; replies = replies[used..])
        {
            int position = (int)reply.Id;
            CommandOutcome outcome = reply.Fault == FaultCode.None ? CommandOutcome.Done
                : reply.Outcome == Outcome.NotApplied ? CommandOutcome.NotApplied
                : CommandOutcome.Unknown;
            bool hasText = reply.Fault != FaultCode.None || (reply.Flags.HasFlag(ReplyFlags.Found) && Sent[position].Reads is not null);
            string? text = hasText ? Encoding.Latin1.GetString(reply.Payload) : null;
            ToClient(() => Complete(position, outcome, text));
        }
    }

    protected override byte[] Encode(PipelinedCommand command, int position)
    {
        byte[] value = Encoding.Latin1.GetBytes(command.Value);
        byte[] key = Encoding.Latin1.GetBytes(command.Reads ?? command.Writes[0]);
        var request = new Request { Operation = command.Reads is null ? Operation.Put : Operation.Get, Key = key, Value = value };
        if (command.Writes.Length > 1)
        {
            var batch = new BatchBuilder();
            foreach (string written in command.Writes)
            {
                batch.Add(new Request { Operation = Operation.Put, Key = Encoding.Latin1.GetBytes(written), Value = value });
            }

            request = batch.ToRequest(key, anySlot: true);
        }

        request.Id = (ulong)position;
        request.Token = command.HasToken ? value : default;
        var encoded = new ArrayBufferWriter<byte>();
        request.Write(encoded);
        return encoded.WrittenSpan.ToArray();
    }

    protected override void Receive(ISimNode node, byte[] bytes)
    {
        _session ??= node.Open(this);
        _input = [.. _input, .. bytes];
        int whole = 0;
        while (Request.TryRead(_input.AsSpan(whole), out _, out int used) == OperationStatus.Done)
        {
            whole += used;
        }

        _session.Submit(_input.AsSpan(0, whole));
        _input = _input[whole..];
    }

    public override void Dispose()
    {
        _session?.Dispose();
        Account.Close();
    }
}
