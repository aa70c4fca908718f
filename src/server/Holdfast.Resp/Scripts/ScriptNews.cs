using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Scripts;

/// <summary>
/// Tells all nodes and proxies what SCRIPT LOAD and SCRIPT FLUSH did at one, so that a client may call a script wherever it is connected next. A node that is away misses it, as one
/// that is started again has forgotten all: its clients are told NOSCRIPT, and load the script there.
/// </summary>
internal sealed class ScriptNews(IRequestGate gate, ScriptStore scripts, Incidents incidents) : IReplySink, IMessageSink
{
    private IRequestSession? _session;

    /// <summary>Listens to the others from now on.</summary>
    public void Start()
    {
        _session = gate.Open(this);
        var request = new ArrayBufferWriter<byte>();
        new Request { Operation = Operation.Subscribe, Key = ScriptChannel.Name, Argument = (long)ChannelKind.Shard, Id = 1 }.Write(request);
        _session.Submit(request.WrittenSpan);
    }

    /// <inheritdoc/>
    public void OnMessage(in PublishedMessage message)
    {
        if (message.Text.IsEmpty)
        {
            scripts.Flush();
            return;
        }

        try
        {
            scripts.Load(message.Text, isKept: true, out _);
        }
        catch (Exception failure) when (failure is not EngineFailedException)
        {
            incidents.InternalError("SCRIPT LOAD", failure);
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        // That it listens.
    }

    /// <inheritdoc/>
    public void OnUsersChanged()
    {
        // It is the node's own.
    }
}

/// <summary>The reply to a command that all nodes are told of: it waits until they have heard, or were silent for long.</summary>
/// <param name="text">A script's text; empty where all scripts go.</param>
/// <param name="hash">What is answered; null for OK.</param>
internal sealed class ScriptNewsReply(byte[] text, string? hash) : GatheredReply
{
    /// <summary>Tells them.</summary>
    public void Start(RespSession session)
    {
        Outstanding++;
        session.Send(new Request { Operation = Operation.Publish, Key = ScriptChannel.Name, Argument = (long)ChannelKind.Shard, Value = text, Id = RequestId.Of(Number, 0) });
    }

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => hash is not null;

    /// <inheritdoc/>
    protected override byte[] OnFault(in Reply reply) => FaultText.Of(reply.Fault, reply.Outcome, reply.Payload, isWrite: true);

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply) => false;

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (hash is null)
        {
            writer.Ok();
        }
        else
        {
            writer.Bulk(hash);
        }
    }
}
