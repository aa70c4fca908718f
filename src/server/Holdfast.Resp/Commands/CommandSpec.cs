using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Commands;

/// <summary>Carries out a command whose number of arguments fits.</summary>
internal delegate void CommandHandler(RespSession session, in RespCommand command);

/// <summary>Tests the arguments of a command, whose number fits.</summary>
internal delegate bool CommandTest(RespSession session, in RespCommand command);

/// <summary>What a command is, in the words and the order of COMMAND INFO.</summary>
[Flags]
internal enum CommandTraits
{
    /// <summary>Nothing in particular.</summary>
    None = 0,

    /// <summary>It may change the data.</summary>
    Write = 1 << 0,

    /// <summary>It reads the data.</summary>
    ReadOnly = 1 << 1,

    /// <summary>It is refused when the memory is full.</summary>
    DenyOom = 1 << 2,

    /// <summary>It is for operators.</summary>
    Admin = 1 << 3,

    /// <summary>Scripts can't call it.</summary>
    NoScript = 1 << 4,

    /// <summary>It works while the node is starting.</summary>
    Loading = 1 << 5,

    /// <summary>It works on a replica that is behind.</summary>
    Stale = 1 << 6,

    /// <summary>Its time does not grow with the data.</summary>
    Fast = 1 << 7,

    /// <summary>It needs no user.</summary>
    NoAuth = 1 << 8,

    /// <summary>It works while a script runs.</summary>
    AllowBusy = 1 << 9,

    /// <summary>It is left out of the log of slow commands.</summary>
    SkipSlowLog = 1 << 10,

    /// <summary>It may wait for another client.</summary>
    Blocking = 1 << 11,

    /// <summary>It is about channels.</summary>
    PubSub = 1 << 12,

    /// <summary>MONITOR doesn't show it.</summary>
    SkipMonitor = 1 << 13,

    /// <summary>It may be about no key at all.</summary>
    NoMandatoryKeys = 1 << 14,

    /// <summary>Redis refuses it while a replica loads data in the background.</summary>
    NoAsyncLoading = 1 << 15,

    /// <summary>It is refused in a transaction.</summary>
    NoMulti = 1 << 16,
}

/// <summary>Where a command is carried out on a node with several engines.</summary>
internal enum RunsAt : byte
{
    /// <summary>Wherever its connection is.</summary>
    AnyEngine,

    /// <summary>At the first, which has the channels, the feed of changes and the settings. The connection stays there.</summary>
    FirstEngine,

    /// <summary>Best at the one that has its first key.</summary>
    EngineOfKey,
}

/// <summary>Which arguments are channels that a user must have the right to.</summary>
/// <param name="Kind">What they are.</param>
/// <param name="IsFirstAlone">Whether only the first argument is one, rather than all.</param>
internal readonly record struct ChannelPositions(ChannelKind Kind, bool IsFirstAlone);

/// <summary>A row of the command table: all that is known of a command.</summary>
/// <param name="Name">Its name in lower case.</param>
/// <param name="Arity">The number of its arguments, its name included; negative: at least so many.</param>
/// <param name="Traits">What it is.</param>
/// <param name="Handler">What carries it out.</param>
internal sealed record CommandSpec(string Name, int Arity, CommandTraits Traits, CommandHandler Handler)
{
    private readonly IReadOnlyList<CommandSpec> _subcommands = [];
    private readonly TransactionRule? _inTransaction;

    /// <summary>The row of a command that calls one function. Its name, arity and whether it writes follow from that function.</summary>
    /// <param name="function">The function.</param>
    /// <param name="traits">Traits other than Write, ReadOnly and DenyOom.</param>
    /// <param name="alias">The name, if the command is a second name for the function.</param>
    /// <param name="handler">The handler, if the command does more than pass on its arguments and the result.</param>
    public CommandSpec(Function function, CommandTraits traits = CommandTraits.None, string? alias = null, CommandHandler? handler = null)
        : this(alias ?? function.Row().Name.Split(' ')[^1], ArityOf(function), traits | TraitsOf(function.Row()),
            handler ?? FunctionCommands.Of(function)) => Function = function;

    /// <summary>The function that defines it; none if the row states its own name and arity.</summary>
    public Function Function { get; }

    /// <summary>Its name with its container's: <c>client|id</c>.</summary>
    public string FullName { get; private init; } = Name;

    /// <summary>The first argument behind its name, which has two words in a container.</summary>
    public int FirstArgument => FullName == Name ? 1 : 2;

    /// <summary>Its place among all rows of the table, which gives it.</summary>
    public int Number { get; set; }

    /// <summary>Where its keys are.</summary>
    public KeyPositions Keys
    {
        get;
        init
        {
            field = value;

            // The command has a numkeys argument that its function doesn't take.
            Arity = Function != Function.None && value.CountAt > 0 ? ArityOf(Function) - 1 : Arity;
        }
    }

    /// <summary>Whether an option can put its second key into another database, as in COPY.</summary>
    public bool HasTargetDatabase { get; init; }

    /// <summary>Which errors it gives for a wrong numkeys argument.</summary>
    public KeyCountErrors KeyCountErrors { get; init; }

    /// <summary>The channels that it uses; null when it uses none, or needs no right to them.</summary>
    public ChannelPositions? Channels { get; init; }

    /// <summary>Whether any node carries it out, wherever its names belong.</summary>
    public bool IsServedAnywhere { get; init; }

    /// <summary>Whether a client may give it that listens to channels in RESP2.</summary>
    public bool IsForListeners { get; init; }

    /// <summary>Whether it begins once all earlier commands of its connection are answered: what it leads to comes unasked, and must not come before their replies, or it reads keys that it only finds out by then.</summary>
    public bool ComesAfterReplies { get; init; }

    /// <summary>Which of its forms only send a request on keys, and can be packed, although its other traits make it run alone.</summary>
    public CommandTest? IsPlainIf { get; init; }

    /// <summary>Whether it runs a script or a function.</summary>
    public bool RunsScript { get; init; }

    /// <summary>Where it is carried out.</summary>
    public RunsAt RunsAt { get; init; } = (Traits & CommandTraits.Blocking) != CommandTraits.None ? RunsAt.EngineOfKey : RunsAt.AnyEngine;

    /// <summary>What users' rules know it by.</summary>
    public CommandWord Word => CommandWord.Of(FullName);

    /// <summary>Of a command on all keys, what a user must be allowed to do with each of them. One that only shows keys leaves out what the user may not read.</summary>
    public KeyAccess NeedsOfAll { get; init; }

    /// <summary>The group that it is documented in.</summary>
    public required string Group { get; init; }

    /// <summary>The version of Redis that brought it.</summary>
    public required string Since { get; init; }

    /// <summary>What it does, in a line.</summary>
    public required string Summary { get; init; }

    /// <summary>What Redis does with it and this doesn't, for who comes from there; empty when no program will notice.</summary>
    public string Limits { get; init; } = "";

    /// <summary>Its arguments in the notation of <see cref="Redis.CommandArgument"/>.</summary>
    public string Arguments { get; init; } = "";

    /// <summary>How its time grows.</summary>
    public string Complexity { get; init; } = "O(1)";

    /// <summary>Hints for clients and proxies.</summary>
    public IReadOnlyList<string> Tips { get; init; } = [];

    /// <summary>A remark on how it uses its keys; empty when there is none.</summary>
    public string KeyNotes { get; init; } = "";

    /// <summary>Whether it asks all partitions, so that it waits for the earlier commands of its connection and holds the later ones back.</summary>
    public bool OverPartitions { get; init; }

    /// <summary>Whether it asks for each of its keys by itself. Other commands see and change all their keys at once.</summary>
    public bool AsksKeyByKey { get; init; }

    /// <summary>Whether it sends a request for each key where <see cref="RespSession.SplitsKeys"/> says so.</summary>
    public bool MaySplitKeys { get; init; }

    /// <summary>What becomes of it between MULTI and EXEC. What works on keys is queued, unless its row says otherwise.</summary>
    public TransactionRule InTransaction
    {
        get => _inTransaction ?? (Keys.First > 0 ? TransactionRule.Queued
            : NeedsOfAll == KeyAccess.Write ? TransactionRule.ChangesAll
            : OverPartitions ? TransactionRule.ReadsAll
            : TransactionRule.Afterwards);
        init => _inTransaction = value;
    }

    /// <summary>
    /// For a command that runs after its transaction has committed: called when it is queued, to check its limits or to update the
    /// <see cref="QueuedCode"/>. If this writes a reply, the command doesn't run again.
    /// </summary>
    public CommandHandler? OnQueued { get; init; }

    /// <summary>Whether a transaction that follows depends on its keys.</summary>
    public bool BeginsWatch { get; init; }

    /// <summary>The commands that it contains, by the name that follows its own.</summary>
    public IReadOnlyList<CommandSpec> Subcommands
    {
        get => _subcommands;
        init => _subcommands = [.. value.Select(sub => sub with { FullName = $"{Name}|{sub.Name}" })];
    }

    /// <summary>Whether it needs the data, so that it can't be carried out before the partitions are known.</summary>
    public bool IsData => Keys.First > 0 || (Traits & (CommandTraits.Write | CommandTraits.ReadOnly)) != CommandTraits.None;

    /// <summary>Whether its time does not grow with the data.</summary>
    public bool IsFast => (Traits & CommandTraits.Fast) != CommandTraits.None;

    /// <summary>Whether it may change the data.</summary>
    public bool IsWrite => (Traits & CommandTraits.Write) != CommandTraits.None;

    /// <summary>Whether it may wait for another client. WAIT has the trait, as in Redis, but waits only for replicas.</summary>
    public bool MayBlock => (Traits & CommandTraits.Blocking) != CommandTraits.None && Keys.First > 0;

    /// <summary>Whether it takes so many arguments, its name included.</summary>
    public bool TakesCount(int count) => Arity >= 0 ? count == Arity : count >= -Arity;

    private static int ArityOf(Function function)
    {
        FunctionSignature signature = function.Signature();
        int words = function.Row().Name.Split(' ').Length + signature.Keys + signature.Arguments;
        return signature.Variadic ? -words : words;
    }

    private static CommandTraits TraitsOf(OperationRow row) =>
        !row.IsWrite ? CommandTraits.ReadOnly
        : row.Needs == WriteNeed.Value ? CommandTraits.Write | CommandTraits.DenyOom
        : CommandTraits.Write;
}
