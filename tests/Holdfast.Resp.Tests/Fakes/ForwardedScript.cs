using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>Runs the leader's copy of a script, and gives the caller's copy only the encoded result.</summary>
internal sealed class ForwardedScript(IPortableProgram atCaller, IPortableProgram atLeader) : IKeyProgram
{
    public IKeyProgram? Following { get; } =
        atCaller.Following is IPortableProgram next ? new ForwardedScript(next, (IPortableProgram)atLeader.Following!) : null;

    /// <summary>Makes a node forward the scripts that can be forwarded. The list gets an entry for each call: whether it was.</summary>
    public static List<bool> ForwardAll(FakeNode node)
    {
        List<bool> calls = [];
        node.Gate.ChangeProgram = program =>
        {
            var call = new ArrayBufferWriter<byte>();
            calls.Add(program is IPortableProgram portable && portable.TryWriteCall(call, withSource: true));
            return calls[^1]
                ? new ForwardedScript((IPortableProgram)program, node.Server.ScriptLoader.Load(call.WrittenSpan, [])!)
                : program;
        };
        return calls;
    }

    public void Run(IKeyCopies copies)
    {
        var result = new ArrayBufferWriter<byte>();
        atLeader.Run(copies);
        Assert.True(atLeader.TryWriteResult(result));
        atCaller.ReadResult(result.WrittenSpan);
    }
}
