using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Saving;

namespace Holdfast.Resp.Commands;

/// <summary>The replication commands, as far as <c>redis-cli --rdb</c> needs them.</summary>
internal static class SyncCommands
{
    private const string NoReplicas =
        "ERR Holdfast can't have Redis replicas: use 'holdfast migrate mirror' for a live copy, or 'redis-cli --rdb' for an RDB file";

    private const CommandTraits SyncTraits =
        CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.NoAsyncLoading | CommandTraits.NoMulti;

    /// <summary>The rows.</summary>
    public static IReadOnlyList<CommandSpec> Rows { get; } =
    [
        new("replconf", -1, CommandTraits.Admin | CommandTraits.NoScript | CommandTraits.Loading | CommandTraits.Stale
            | CommandTraits.AllowBusy, Configure)
        {
            Group = "server",
            Since = "3.0.0",
            Summary = "Set the options of a following SYNC",
        },
        new("sync", 1, SyncTraits, Sync)
        {
            Group = "server",
            Since = "1.0.0",
            Summary = "Get a consistent RDB file of all databases",
            Limits = "only for redis-cli --rdb, not for replicas",
            Complexity = "O(N) where N is the size of all keys",
            NeedsOfAll = KeyAccess.Read,
            ComesAfterReplies = true,
        },
        new("psync", -3, SyncTraits, static (RespSession session, in RespCommand _) => session.Writer.Error(NoReplicas))
        {
            Arguments = "replicationid offset:integer",
            Group = "server",
            Since = "2.8.0",
            Summary = "Start replication",
            Limits = "always fails",
        },
    ];

    /// <summary>REPLCONF [option value ...].</summary>
    private static void Configure(RespSession session, in RespCommand command)
    {
        if (command.Count % 2 == 0)
        {
            session.Writer.Error("ERR syntax error"u8);
            return;
        }

        for (int i = 1; i < command.Count; i += 2)
        {
            if (Configure(session.Client.Sync, command[i], command[i + 1]) is { } error)
            {
                session.Writer.Error(error);
                return;
            }
        }

        session.Writer.Ok();
    }

    private static string? Configure(SyncState state, ReadOnlySpan<byte> option, ReadOnlySpan<byte> value)
    {
        const int MaxShownBytes = 128;
        string name = Encoding.UTF8.GetString(option[..Math.Min(option.Length, MaxShownBytes)]).ReplaceLineEndings(" ");
        switch (name.ToLowerInvariant())
        {
            case "capa":
                state.AcceptsEndMark |= Ascii.EqualsIgnoreCase(value, "eof"u8);
                return null;
            case "rdb-only" when value is [(byte)'0' or (byte)'1']:
                state.IsRdbOnly = value[0] == '1';
                return null;
            case "rdb-only":
                return "ERR value is out of range, value must between 0 and 1";
            case "rdb-filter-only" when Ascii.EqualsIgnoreCase(value, "functions"u8):
                state.IsFunctionsOnly = true;
                return null;
            case "rdb-filter-only":
                return "ERR Unsupported rdb-filter-only option: only 'functions' is supported";
            case "listening-port" or "ip-address" or "version":
                // A replica sends these before PSYNC, whose error it logs.
                return null;
            default:
                return $"ERR Unrecognized REPLCONF option: {name}";
        }
    }

    /// <summary>SYNC.</summary>
    private static void Sync(RespSession session, in RespCommand command)
    {
        SyncState state = session.Client.Sync;
        string? error = state.IsForSave ? null
            : !state.IsRdbOnly ? NoReplicas
            : !state.AcceptsEndMark ? "ERR send 'REPLCONF capa eof' before SYNC: the RDB file is sent with an end marker, not a length"
            : session.GetsPushes ? "ERR SYNC is not allowed on a connection that is subscribed or tracks keys"
            : null;
        if (error is not null)
        {
            session.Writer.Error(error);
            return;
        }

        state.Transfer = new RdbTransfer(withKeys: !state.IsFunctionsOnly, isFramed: !state.IsForSave) { Number = session.NextNumber };
        session.Gather(state.Transfer, exclusive: true);
        state.Transfer.Start(session);
    }
}

/// <summary>What a connection has set with REPLCONF, and its SYNC.</summary>
internal sealed class SyncState
{
    /// <summary>Whether the client reads a file that ends with a mark, in place of one that starts with its length.</summary>
    public bool AcceptsEndMark { get; set; }

    /// <summary>Whether the client wants no changes after the file.</summary>
    public bool IsRdbOnly { get; set; }

    /// <summary>Whether the client wants no keys.</summary>
    public bool IsFunctionsOnly { get; set; }

    /// <summary>Whether the node itself writes the output to a file.</summary>
    public bool IsForSave { get; set; }

    /// <summary>The last SYNC.</summary>
    public RdbTransfer? Transfer { get; set; }
}
