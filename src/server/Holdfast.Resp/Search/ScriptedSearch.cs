using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Scripts;
using Holdfast.Search;

namespace Holdfast.Resp.Search;

/// <summary>Adapts a search command to a script. A transaction queues such a command as a script.</summary>
internal sealed class ScriptedSearch(CopiesGate gate)
{
    private const string FollowsWrite =
        "a query can't follow a write under its index's prefixes in the same transaction or script; query first, or after the commit";

    /// <summary>The real layout. Other commands of scripts see one partition.</summary>
    public SlotLayout Layout => gate.Copies!.Layout ?? gate.Layout!;

    /// <summary>Must precede the requests to an index. Ends the script if the index doesn't show its writes.</summary>
    public void Begin(IndexDefinition index) => gate.Copies!.BeginSearch(index.Prefixes, FollowsWrite);

    /// <summary>Lets the script pause or end within long work.</summary>
    public void AllowPause() => gate.Budget!.Charge(0);

    /// <summary>Gives the script its reply. That of a queued command bypasses Lua, whose tables have no nulls and no order.</summary>
    public void Write(ChunkedBuffer reply, ValueOutput output)
    {
        if (gate.Run is { IsQueuedSearch: true } queued)
        {
            reply.CopyTo(queued.Result);
            output.Builder.Add((byte)'_', -1);
        }
        else
        {
            EncodedReply.Replay(reply.Join(), output.Builder);
        }
    }
}
