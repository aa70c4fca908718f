using System.CommandLine;
using System.Globalization;
using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Client;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Commands;

/// <summary><c>watch [PREFIX]</c></summary>
internal sealed class WatchCommand : ClientCommand
{
    private static readonly Option<string?> From = new("--from")
    {
        Description = "Resume after the event with this token [default: start now]",
        HelpName = "token",
    };

    private static readonly Option<ulong?> Limit = Switches.Number<ulong>("--limit", "Stop after this many events", "a positive integer");

    public WatchCommand(CliHost host)
        : base(host, "watch",
            "Print changes as they happen: event, key and value, separated by tabs. "
            + "With --json, each event includes a token for resuming the watch.", patient: true)
    {
        Arguments.Add(Switches.Prefix);
        Options.Add(From);
        Options.Add(Limit);
        Options.Add(Switches.Json);
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        ulong left = call.Flags.GetValue(Limit) ?? ulong.MaxValue;
        if (left == 0)
        {
            throw new UsageException("--limit must be at least 1");
        }

        var options = new WatchOptions
        {
            Prefix = Encoding.UTF8.GetBytes(call.Flags.GetValue(Switches.Prefix) ?? string.Empty),
            From = call.Flags.GetValue(From),
            FieldExpiry = true,
        };
        try
        {
            await PrintAsync(call, options, left, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ctrl-C is how a watch ends.
        }

        return ExitStatus.Done;
    }

    private static async Task PrintAsync(Invocation call, WatchOptions options, ulong left, CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using IAsyncEnumerator<WatchEvent> events = call.Client.WatchAsync(options, over.Token).GetAsyncEnumerator(over.Token);
        while (left > 0 && await NextAsync(events, call.Host.Out, over))
        {
            WatchEvent told = events.Current;
            bool isProgress = told.Kind == WatchEventKind.Progress;
            if (call.Json)
            {
                call.Say(JsonText.Event(told));
            }
            else if (!isProgress)
            {
                call.Say(LineOf(told));
            }

            left -= isProgress ? 0UL : 1;
        }
    }

    /// <summary>Waits for an event; what was printed is seen meanwhile.</summary>
    private static async ValueTask<bool> NextAsync(IAsyncEnumerator<WatchEvent> events, TextWriter output, CancellationTokenSource over)
    {
        ValueTask<bool> next = events.MoveNextAsync();
        try
        {
            if (!next.IsCompleted)
            {
                await output.FlushAsync(CancellationToken.None);
            }
        }
        catch (IOException)
        {
            // The reader has gone, as grep -m1 does. Events can't be disposed of while one is waited for.
            await over.CancelAsync();
            await ((Task)next.AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        return await next;
    }

    private static string LineOf(WatchEvent told) => told.Kind switch
    {
        WatchEventKind.Put => $"put\t{PlainText.Of(told.Key.Span)}\t{PlainText.Of(told.Value.Span)}",
        WatchEventKind.Edit => $"edit\t{PlainText.Of(told.Key.Span)}\t{EditText.Of(told)}",
        WatchEventKind.Delete when told.IsEvicted => $"delete\t{PlainText.Of(told.Key.Span)}\tevicted",
        WatchEventKind.Delete => $"delete\t{PlainText.Of(told.Key.Span)}",
        WatchEventKind.Expire => $"expire\t{PlainText.Of(told.Key.Span)}",
        WatchEventKind.Flush => string.Create(CultureInfo.InvariantCulture, $"flush\tpartition {told.Partition}"),
        _ when told.Gap is { Reason: WatchGapReason.Epoch } => string.Create(
            CultureInfo.InvariantCulture,
            $"gap\tpartition {told.Partition}: the change history was reset when the cluster was recovered from quorum loss; "
            + $"the watch continues with all changes after revision {told.Revision}"),
        _ => string.Create(CultureInfo.InvariantCulture,
            $"gap\tpartition {told.Partition}: changes up to revision {told.Revision} are no longer in the history"),
    };
}
