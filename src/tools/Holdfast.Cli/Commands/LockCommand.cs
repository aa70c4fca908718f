using System.CommandLine;
using System.Text;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Commands;

/// <summary><c>lock KEY -- COMMAND</c></summary>
internal sealed class LockCommand : ClientCommand
{
    private static readonly Argument<string[]> Words = new("command")
    {
        Description =
            "The command to run and its arguments, placed after --. The command gets the environment variables "
            + "HOLDFAST_LOCK_KEY and HOLDFAST_LOCK_TOKEN.",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<TimeSpan?> TimeToLive = Switches.Time("--ttl",
        "Time until the lock expires if this process dies [default: 30s]");

    private static readonly Option<TimeSpan?> Wait = Switches.Parsed<TimeSpan>(
        "--wait", "How long to wait for the lock; 0 means do not wait [default: no limit]", "time", ReadWait,
        "a duration such as 0, 500ms, 30s or 5m");

    private static readonly Option<string?> Owner = new("--owner")
    {
        Description = "Name that others see as the lock holder [default: this host and process]",
        HelpName = "name",
    };

    public LockCommand(CliHost host)
        : base(host, "lock", "Run a command while holding a lock, and exit with the command's status", patient: true)
    {
        Arguments.Add(Switches.Key);
        Arguments.Add(Words);
        Options.Add(TimeToLive);
        Options.Add(Wait);
        Options.Add(Owner);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        byte[] key = Encoding.UTF8.GetBytes(call.Flags.GetRequiredValue(Switches.Key));
        var usual = new LockOptions();
        var options = new LockOptions
        {
            TimeToLive = call.Flags.GetValue(TimeToLive) ?? usual.TimeToLive,
            Wait = call.Flags.GetValue(Wait) ?? Timeout.InfiniteTimeSpan,
            Owner = call.Flags.GetValue(Owner) ?? usual.Owner,
        };
        await using IHeldLock held = await call.Client.TryLockAsync(key, options, cancellationToken) ?? throw new CommandFailedException(await DescribeHolderAsync(call.Client, key, cancellationToken));
        return await new GuardedProcess(call.Flags.GetRequiredValue(Words), held, options.TimeToLive).RunAsync(call.Host);
    }

    private static async Task<string> DescribeHolderAsync(IHoldfastClient client, byte[] key, CancellationToken cancellationToken)
    {
        StoredValue? stored = await client.GetAsync(key, cancellationToken: cancellationToken);
        return stored is null ? "another client held the lock and has just released it; try again"
            : LockValue.TryRead(stored.Value, out LockValue lockValue)
                ? $"'{LockHolder.NameOf(lockValue.Holder)}' holds the lock, with token {lockValue.Token}"
                : "the key holds a value that is not a lock: use another key for the lock, or delete this key";
    }

    private static bool ReadWait(string text, out TimeSpan value)
    {
        value = TimeSpan.Zero;
        return text is "0" or "0s" || Units.TryParseTimeToLive(text, out value);
    }
}
