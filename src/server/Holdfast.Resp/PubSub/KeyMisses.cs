using Holdfast.Api;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.PubSub;

/// <summary>
/// The <c>keymiss</c> event. Reads are not in the change history, and a command's result doesn't tell which of its keys were missing. So
/// while the event is on, the node that receives a command looks its keys up just before it, and broadcasts the missing ones.
/// </summary>
internal static class KeyMisses
{
    /// <summary>Whether the commands that a server receives cause the event.</summary>
    /// <remarks>A transaction has already looked up the keys of a command that it runs as a script.</remarks>
    public static bool AreOn(RespServer server) =>
        server.Gate is CopiesGate script ? script is { Misses: not null, IsQueuedCommand: false } : server.KeyEvents.WantsMisses;

    /// <summary>The keys that Redis looks up for reading in a command, up to a limit.</summary>
    public static List<byte[]> KeysReadBy(CommandSpec spec, in RespCommand command, int limit = int.MaxValue)
    {
        List<byte[]> read = [];
        KeyArguments keys = spec.Keys.AreKeys ? spec.Keys.In(command) : default;
        for (int i = 0; i < keys.Count && read.Count < limit; i++)
        {
            ReadOnlySpan<byte> key = command[keys[i]];
            if (key.Length <= Limits.MaxKeyBytes && !AbsentKey.Is(key) && Reads(spec, command, i))
            {
                read.Add(key.ToArray());
            }
        }

        return read;
    }

    /// <summary>Notifies the subscribers of all nodes, and clears the batch.</summary>
    public static void Publish(RespServer server, KeyMissBatch? misses)
    {
        if (misses is not { Written.IsEmpty: false })
        {
            return;
        }

        server.KeyEvents.PostMisses(misses.Written);
        server.Broadcasts.SendEvents(NodeRequestKind.KeyMisses, misses.Written);
        if (misses.IsFull)
        {
            ReportLoss(server);
        }

        misses.Clear();
    }

    /// <summary>Disconnects the event's subscribers on all nodes, because a miss may have gone unreported.</summary>
    public static void ReportLoss(RespServer server)
    {
        server.KeyEvents.PostMissesLost();
        server.Broadcasts.RecordDrop(NodeRequestKind.KeyMisses);
    }

    private static bool Reads(CommandSpec spec, in RespCommand command, int key) => spec.FullName switch
    {
        "getset" or "getdel" or "getex" or "pfcount" or "pfmerge" or "xack" or "xackdel" or "xclaim" or "xautoclaim" => true,
        "delex" => command.Count > 2,
        "set" => CommandCommands.FlagsOf(spec, command, key).Contains("access", StringComparison.Ordinal),
        "watch" or "memory|usage" => false,
        _ => !spec.RunsScript && !spec.FullName.StartsWith("object|", StringComparison.Ordinal)
            && CommandCommands.FlagsOf(spec, command, key).StartsWith("RO", StringComparison.Ordinal),
    };
}
