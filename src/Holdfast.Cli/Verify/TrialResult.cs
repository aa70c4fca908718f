using System.Globalization;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Verify.Clients;
using Holdfast.Cli.Verify.Faults;
using Holdfast.Cli.Verify.Judging;

namespace Holdfast.Cli.Verify;

/// <summary>What came of a trial.</summary>
/// <param name="Found">The rule that was broken; null when none was.</param>
/// <param name="Keys">The names of the keys.</param>
/// <param name="Clients">What clients saw.</param>
/// <param name="Judged">How many keys were judged.</param>
/// <param name="Undecided">How many of them could not be.</param>
/// <param name="Changes">How many changes a watch was told.</param>
/// <param name="Faults">The names of all that went wrong.</param>
internal sealed record TrialResult(Finding? Found, KeyNames Keys, Tally Clients, int Judged, int Undecided, int Changes, IReadOnlySet<string> Faults)
{
    /// <summary>A cluster that answers less has not been tried.</summary>
    public const int LeastAnswers = 200;

    /// <summary>How many commands of pipelines were checked for their order.</summary>
    public int Pipelined { get; init; }

    /// <summary>Writes down all that was done in the round that shows the broken rule.</summary>
    public void Keep(string folder)
    {
        if (Found is { History.Count: > 0 } found)
        {
            File.WriteAllLines(Path.Combine(folder, "history.txt"), found.History.OrderBy(operation => operation.Invoked).Select(operation => operation.ToString()));
        }
        else if (Found is { Pipelined: { Count: > 0 } commands })
        {
            File.WriteAllLines(Path.Combine(folder, "history.txt"), commands.Select(command => command.ToString()));
        }
    }

    /// <summary>Prints the verdict.</summary>
    /// <param name="output">Where to.</param>
    /// <param name="hint">How to go on from a broken rule.</param>
    /// <exception cref="CommandFailedException">A rule was broken, or there was too little to judge.</exception>
    public void Print(TextWriter output, string hint)
    {
        output.WriteLine();
        output.WriteLine($"clients saw   {Clients}");
        if (Clients.DescribeFaults() is { Length: > 0 } faults)
        {
            output.WriteLine($"failures      {faults}");
        }

        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"longest wait  {Clients.LongestWait.TotalSeconds:0.0} s without an answer to any client"));
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"judged        {Judged:N0} keys, and {Changes:N0} changes that a watch was told{(Undecided == 0 ? "" : $"; {Undecided} keys could not be judged, since too many of their writes are of unknown outcome")}"));
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"pipelines     {Pipelined:N0} commands checked for the order sent"));
        output.WriteLine($"not tested    {string.Join(", ", LocalFaults.Names.Except(Faults).Append("clocks that jump, damaged disks, nodes that join or leave"))}");
        output.WriteLine("              keys with a time to live, and clients that wait for elements");
        output.WriteLine();
        if (Found is { } found)
        {
            output.WriteLine($"BROKEN: {found.Meaning} ({found.Rule}{(found.Round is { } round ? $"; the keys begin with {Keys}{round}:" : "")})");
            Array.ForEach(found.Broken.Split('\n'), output.WriteLine);
            throw new CommandFailedException($"the cluster broke a rule: {found.Meaning}; {hint}", ExitStatus.Broken);
        }

        if (Clients.Answered < LeastAnswers)
        {
            throw new CommandFailedException($"this could not be judged: the cluster answered {Clients.Answered} operations, which is too few; let it run longer with --for");
        }

        output.WriteLine("passed: everything that clients were told has one order, every acknowledged write took effect once, and the watch was told all changes in order");
    }
}
