using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Server.Hosting;

/// <summary>One request that the program itself makes.</summary>
internal sealed class GateQuestion : IReplySink, IMessageSink
{
    private readonly TaskCompletionSource<byte[]> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Makes it. Gives the encoded <see cref="Reply"/>.</summary>
    public static Task<byte[]> AskAsync(IRequestGate gate, Operation operation, byte[] value, uint writer = 0)
    {
        var request = new ArrayBufferWriter<byte>();
        new Request { Id = 1, Operation = operation, Value = value, Writer = writer }.Write(request);
        return AskAsync(gate, request.WrittenMemory);
    }

    /// <summary>Makes one that is encoded. Gives the encoded <see cref="Reply"/>.</summary>
    public static async Task<byte[]> AskAsync(IRequestGate gate, ReadOnlyMemory<byte> request)
    {
        var question = new GateQuestion();
        using IRequestSession session = gate.Open(question);
        session.Submit(request.Span);
        return await question._answer.Task;
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies) => _answer.TrySetResult(replies.ToArray());

    /// <inheritdoc/>
    public void OnMessage(in PublishedMessage message)
    {
        // Only a message sink may broadcast, but this one subscribes to nothing.
    }

    /// <inheritdoc/>
    public void OnUsersChanged()
    {
        // The program's own requests have no user.
    }
}
