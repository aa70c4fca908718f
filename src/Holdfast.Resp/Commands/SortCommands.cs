using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Commands;

/// <summary>SORT and SORT_RO. What is about one key the store does by itself; values of other keys are looked up first.</summary>
internal static class SortCommands
{
    private const int FirstOption = 2;

    // Each multiplies the result. Those with a wildcard are limited by the number of lookups.
    private const int MaxGetsWithoutWildcard = 100;

    /// <summary>SORT key [BY pattern] [LIMIT offset count] [GET pattern]... [ASC|DESC] [ALPHA] [STORE destination].</summary>
    public static void Sort(RespSession session, in RespCommand command) => Sort(session, command, mayStore: true);

    /// <summary>SORT_RO, which has no STORE.</summary>
    public static void SortReadOnly(RespSession session, in RespCommand command) => Sort(session, command, mayStore: false);

    private static void Sort(RespSession session, in RespCommand command, bool mayStore)
    {
        byte[][] arguments = new byte[command.Count - FirstOption][];
        for (int i = 0; i < arguments.Length; i++)
        {
            arguments[i] = command[i + FirstOption].ToArray();
        }

        if (SortOptions.Read(arguments, mayStore, out string error) is not { } options)
        {
            session.Writer.Error($"ERR {error}");
            return;
        }

        if (options.Gets.Count(static pattern => !pattern.Contains((byte)'*')) > MaxGetsWithoutWildcard)
        {
            session.RefuseOverLimit($"ERR SORT takes at most {MaxGetsWithoutWildcard} GET options without a wildcard");
            return;
        }

        byte[] key = command[1].ToArray();
        if (!options.HasPatterns)
        {
            if (options.Destination is { } destination)
            {
                session.AskTogether(ReplyShape.Result, new CallArguments(Function.SortStore, [key, destination], arguments).ToRequest());
            }
            else
            {
                session.Ask(ReplyShape.Result, new CallArguments(Function.Sort, [key], arguments).ToRequest());
            }

            return;
        }

        string option = options is { By: not null, KeepsOrder: false } ? "BY" : "GET";
        if (session.IsCluster)
        {
            session.Writer.Error($"ERR {option} option of SORT denied in Cluster mode.");
        }
        else if (!session.Access.MayReadAll)
        {
            session.Writer.Error($"ERR {option} option of SORT denied due to insufficient ACL permissions.");
        }
        else if (session.QueuingInto is { } transaction)
        {
            transaction.Take(AsScript(session, command, mayStore));
        }
        else
        {
            SortReply reply = new(key, options, session.Database) { Number = session.NextNumber, IsWrite = options.Destination is not null };
            session.Gather(reply, exclusive: true);
            reply.Start(session);
        }
    }

    // The keys to look up depend on the transaction's earlier commands, and only a script can find its keys while it runs.
    private static ScriptRun AsScript(RespSession session, in RespCommand command, bool mayStore)
    {
        byte[][] words = command.Copy(0, command.Count);
        KeyArguments named = session.Replies.Spec!.Keys.In(command);
        byte[][] keys = new byte[named.Count][];
        for (int i = 0; i < keys.Length; i++)
        {
            keys[i] = words[named[i]] = KeyDatabase.NameOf(command[named[i]]).ToArray();
        }

        StoredScript script = session.Server.Scripts.Load("return redis.pcall(unpack(ARGV))"u8, isKept: false, out _)!;
        return new ScriptRun(ScriptCaller.Of(session), script, keys, words, isReadOnly: !mayStore);
    }
}
