using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>Takes the steps of <see cref="Moves"/> as requests on single keys, which may stay at their leaders.</summary>
internal struct DraftMoveSteps(Workspace workspace, byte[] source, byte[] destination) : IMoveSteps
{
    // The encoded reply to the step that takes the element. It is also the reply to the move.
    private ReadOnlyMemory<byte> _taken;

    /// <summary>LMOVE.</summary>
    public Reply MoveElement(byte[] from, byte[] to) => ReplyOf(Moves.MoveElement(ref this, from, to, out _), KeyType.List);

    /// <summary>SMOVE.</summary>
    public Reply MoveMember(byte[] member) => ReplyOf(Moves.MoveMember(ref this, member), KeyType.Set);

    public readonly bool TryOpenSource(KeyType type, out bool exists)
    {
        KeyType? found = workspace.Measure(source).Type;
        exists = found is not null;
        return (found ?? type) == type;
    }

    public readonly bool TryOpenDestination(KeyType type) => (workspace.Measure(destination).Type ?? type) == type;

    public byte[]? Pop(bool atFirst) =>
        Take(atFirst ? Function.LPop : Function.RPop, source) is { Kind: ResultKind.Bytes } element ? element.Bytes.ToArray() : null;

    public readonly void Push(bool atFirst, byte[] element) =>
        SplitCalls.Complete(workspace, workspace.Call(atFirst ? Function.LPush : Function.RPush, destination, element));

    public bool Remove(scoped ReadOnlySpan<byte> member) =>
        Take(Function.SRem, source, member.ToArray()) is { Kind: ResultKind.Integer, Number: 1 };

    public readonly void Add(scoped ReadOnlySpan<byte> member) =>
        SplitCalls.Complete(workspace, workspace.Call(Function.SAdd, destination, member.ToArray()));

    private ResultNode Take(Function function, params byte[][] arguments)
    {
        Reply reply = workspace.Call(function, arguments);
        _taken = Replies.Encode(reply);
        return SplitCalls.ResultOf(reply);
    }

    private readonly Reply ReplyOf(MoveOutcome outcome, KeyType type) =>
        Reply.TryRead(_taken.Span, out Reply taken, out _) == OperationStatus.Done ? taken
        : outcome == MoveOutcome.NothingToMove ? new Reply { Payload = NothingMoved(type) }
        : outcome == MoveOutcome.WrongType ? new Reply { Fault = FaultCode.WrongType, Outcome = Outcome.NotApplied }
        : new Reply { Fault = FaultCode.InvalidArgument, Outcome = Outcome.NotApplied, Payload = "syntax error"u8 };

    private static ReadOnlySpan<byte> NothingMoved(KeyType type)
    {
        var result = new ArrayBufferWriter<byte>();
        if (type == KeyType.List)
        {
            new ResultWriter(result).Null();
        }
        else
        {
            new ResultWriter(result).Integer(0);
        }

        return result.WrittenSpan;
    }
}
