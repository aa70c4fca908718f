using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Cli.Commands;

/// <summary>The flag <c>--accept-loss</c> of the commands that copy data.</summary>
internal static class AcceptLoss
{
    private static readonly string Names = string.Join(", ", InventoryItems.Losable.Select(InventoryItems.Name));

    public static Option<InventoryItem[]> Flag { get; } = new("--accept-loss")
    {
        Description = $"Succeed even if the copy lacks these, separated by commas: {Names}",
        HelpName = "kinds",
        CustomParser = result =>
        {
            string text = string.Join(',', result.Tokens.Select(static token => token.Value));
            InventoryItem[]? items = InventoryItems.Parse(text);
            if (items is null)
            {
                result.AddError($"--accept-loss: '{text}' is not a list of {Names}");
            }

            return items ?? [];
        },
    };

    /// <summary>An empty record of losses that accepts what the flag names.</summary>
    public static Losses NewLosses(this Invocation call) => new(call.Flags.GetValue(Flag) ?? []);

    /// <summary>Prints the accepted losses.</summary>
    /// <exception cref="CommandFailedException">There are others.</exception>
    public static void Check(Invocation call, Losses losses, string copy)
    {
        if (losses.AcceptedSummary is { } accepted)
        {
            call.Host.Error.WriteLine($"holdfast: accepted loss: {accepted}");
        }

        if (losses.Refusal is { } refusal)
        {
            throw new CommandFailedException($"the {copy} is incomplete: {refusal}");
        }
    }
}
