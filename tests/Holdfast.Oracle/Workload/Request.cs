namespace Holdfast.Oracle.Workload;

/// <summary>What takes effect at one moment: a command, or a transaction from MULTI to EXEC.</summary>
internal sealed class Request
{
    private Request(Command[] commands, bool isTransaction, Request? watch)
    {
        (Commands, IsTransaction, Watch) = (commands, isTransaction, watch);
        Keys = [.. commands.SelectMany(command => command.Keys).Distinct()];
        Tags = [.. commands.SelectMany(command => command.Tags)];
        IEnumerable<string[]> words = commands.Select(command => command.Words);
        Wire = isTransaction ? [["MULTI"], .. words, ["EXEC"]] : [.. words];
    }

    public Command[] Commands { get; }

    public bool IsTransaction { get; }

    /// <summary>The WATCH that guards this transaction.</summary>
    public Request? Watch { get; }

    public string[] Keys { get; }

    public string[] Tags { get; }

    /// <summary>The commands to send. The reply to the last one is the request's reply.</summary>
    public string[][] Wire { get; }

    public bool IsRead => Commands.All(command => command.IsRead);

    public bool IsBlocking => !IsTransaction && Commands[0].IsBlocking;

    public bool IsWatch => !IsTransaction && Commands[0].Name == "WATCH";

    public bool IsPublish => !IsTransaction && Commands[0].Name == "PUBLISH";

    public static Request Of(Command command) => new([command], isTransaction: false, watch: null);

    public static Request Transaction(IEnumerable<Command> commands, Request? watch = null) => new([.. commands], true, watch);
}
