using Holdfast.Oracle.Checking;
using Holdfast.Oracle.Recording;

namespace Holdfast.Oracle.Reporting;

/// <summary>Counts what a run has checked, and what it could not check.</summary>
internal sealed class Summary
{
    private readonly int[] _outcomes = new int[Enum.GetValues<Outcome>().Length];
    private int _healthyRounds;
    private int _messages;

    public int Rounds { get; private set; }

    public int Faults { get; set; }

    public List<int> DifferentSeeds { get; } = [];

    public List<int> UndecidedSeeds { get; } = [];

    public int CountOf(Outcome outcome) => _outcomes[(int)outcome];

    public void Add(int seed, History history, Verdict verdict)
    {
        Rounds++;
        _healthyRounds += history.WasHealthy ? 1 : 0;
        _messages += history.Messages.Sum(messages => messages.Length);
        Array.ForEach(history.Operations, operation => _outcomes[(int)operation.Outcome]++);
        if (verdict is not Verdict.Same)
        {
            (verdict is Verdict.Undecided ? UndecidedSeeds : DifferentSeeds).Add(seed);
        }
    }

    public override string ToString() =>
        $"{Rounds} rounds, {_healthyRounds} of them without faults or stalls; {Faults} faults; {_messages} messages received\n"
        + $"requests: {CountOf(Outcome.Completed)} completed, {CountOf(Outcome.NotApplied)} refused, {CountOf(Outcome.Unknown)} unknown\n"
        + $"seeds that differ from Redis: {List(DifferentSeeds)}\n"
        + $"seeds whose search exceeded its bound: {List(UndecidedSeeds)}";

    private static string List(List<int> seeds) => seeds.Count == 0 ? "none" : $"{seeds.Count} ({string.Join(' ', seeds)})";
}
