using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Sorting;

namespace Holdfast.Resp.Commands;

/// <summary>SORT and SORT_RO. A partition sorts one key by itself. With values of other keys, the command is a program.</summary>
internal static class SortCommands
{
    private const int FirstOption = 2;

    // Each multiplies the result, and only a program has a limit on its memory.
    private const int MaxDirectGets = 100;

    /// <summary>SORT key [BY pattern] [LIMIT offset count] [GET pattern]... [ASC|DESC] [ALPHA] [STORE destination].</summary>
    public static void Sort(RespSession session, in RespCommand command) => Sort(session, command, mayStore: true);

    /// <summary>SORT_RO, which has no STORE.</summary>
    public static void SortReadOnly(RespSession session, in RespCommand command) => Sort(session, command, mayStore: false);

    /// <summary>Whether a valid SORT needs no program.</summary>
    public static bool IsOneCall(RespSession _, in RespCommand command) =>
        SortOptions.Read(command.Copy(FirstOption, command.Count), mayStore: true, out string _) is { } options && IsOneCall(options);

    private static bool IsOneCall(SortOptions options) => !options.HasPatterns && options.Gets.Count <= MaxDirectGets;

    private static void Sort(RespSession session, in RespCommand command, bool mayStore)
    {
        byte[][] arguments = command.Copy(FirstOption, command.Count);
        if (SortOptions.Read(arguments, mayStore, out string error) is not { } options)
        {
            session.Writer.Error($"ERR {error}");
            return;
        }

        // As in Redis, a script's result must not depend on the order of a set.
        byte[] key = command[1].ToArray();
        if (options is { KeepsOrder: true, Destination: null } && session.Server.Gate is CopiesGate { IsQueuedCommand: false } script
            && new SortRun(script.Copies!, script.Budget!, options, session.Database).IsSet(key))
        {
            arguments = ToAlphabetic(options);
            options = SortOptions.Read(arguments, mayStore, out _)!;
        }

        if (IsOneCall(options))
        {
            if (options.Destination is { } destination)
            {
                session.Ask(ReplyShape.Result, new CallArguments(Function.SortStore, [key, destination], arguments).ToRequest());
            }
            else
            {
                session.Ask(ReplyShape.Result, new CallArguments(Function.Sort, [key], arguments).ToRequest());
            }

            return;
        }

        string option = options is { By: not null, KeepsOrder: false } ? "BY" : "GET";
        byte[]? stored = options.Destination is { } target ? KeyDatabase.NameOf(target).ToArray() : null;
        if (options.HasPatterns && session.IsCluster)
        {
            session.Writer.Error($"ERR {option} option of SORT denied in Cluster mode.");
        }
        else if (options.HasPatterns && !session.Access.MayRunOnAllKeys(session.Server.Commands.Find(command)!, stored))
        {
            session.Writer.Error($"ERR {option} option of SORT denied due to insufficient ACL permissions.");
        }
        else if (session.QueuingInto is not null)
        {
            // The keys to look up depend on the transaction's earlier commands, and only a script can find its keys while it runs.
            ScriptCommands.QueueAsScript(session, command, isReadOnly: !mayStore);
        }
        else
        {
            Run(session, key, options);
        }
    }

    private static byte[][] ToAlphabetic(SortOptions options)
    {
        string order = options.IsReversed ? "DESC" : "ASC";
        string words = string.Create(CultureInfo.InvariantCulture, $"ALPHA {order} LIMIT {options.Offset} {options.Count}");
        return
        [
            .. words.Split(' ').Select(static word => Encoding.ASCII.GetBytes(word)),
            .. options.Gets.SelectMany(static pattern => new[] { "GET"u8.ToArray(), pattern }),
        ];
    }

    private static void Run(RespSession session, byte[] key, SortOptions options)
    {
        var script = session.Server.Gate as CopiesGate;
        var program = new SortProgram(session.Server, key, options, session.Database)
        {
            Misses = script?.Misses ?? (session.Context.ReportsMisses ? new KeyMissBatch() : null),
        };
        if (script is not null)
        {
            program.Run(script.Copies!, script.Budget!);
            program.WriteResult(session.Writer);
            return;
        }

        ulong number = session.NextNumber;
        if (options.Destination is { } destination && session.Tracking is { } tracking && tracking.Tracks(KeyDatabase.NameOf(destination)))
        {
            tracking.Writes.OnScriptWrite(number, destination);
        }

        SortReply reply = new(program) { Number = number, IsWrite = options.Destination is not null, Outstanding = 1 };
        session.Gather(reply, exclusive: true);
        session.Scripts.Run(number, program, [key]);
    }
}
