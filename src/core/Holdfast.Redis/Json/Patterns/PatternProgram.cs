namespace Holdfast.Json;

/// <summary>
/// A state of the nondeterministic automaton. It leads to <paramref name="Next"/> if its character or anchor is there. Without either,
/// it leads to both states.
/// </summary>
internal readonly record struct Instruction(PatternNode? Test, ushort Next, ushort Other = 0);

/// <summary>A pattern as a nondeterministic automaton, by Thompson's construction.</summary>
internal sealed class PatternProgram
{
    /// <summary>The state in which the pattern has matched.</summary>
    public const ushort Accept = 0;

    private const int NodeSteps = 4;

    private readonly Budget _budget;

    /// <exception cref="DocumentException">The pattern is too large.</exception>
    public PatternProgram(PatternNode root, Budget budget)
    {
        _budget = budget;
        Start = Compile(root, Accept);
    }

    public List<Instruction> Instructions { get; } = [default];

    public ushort Start { get; }

    /// <summary>The anchors that occur in it.</summary>
    public Anchors Anchors { get; private set; }

    // Works backwards, so that each part knows what follows it. Returns the part's first state.
    private ushort Compile(PatternNode node, ushort next)
    {
        _budget.CountPatternSteps(NodeSteps);
        switch (node)
        {
            case SequenceNode sequence:
                for (int i = sequence.Parts.Count - 1; i >= 0; i--)
                {
                    next = Compile(sequence.Parts[i], next);
                }

                return next;
            case ChoiceNode { Options: [] }:
                return Add(new(new AnchorNode(Anchors.None), next));
            case ChoiceNode choice:
                return choice.Options.Select(option => Compile(option, next)).Aggregate((one, other) => Add(new(null, one, other)));
            case RepeatNode repeat:
                return CompileRepeat(repeat, next);
            default:
                Anchors |= (node as AnchorNode)?.Anchor ?? Anchors.None;
                return Add(new(node, next));
        }
    }

    private ushort CompileRepeat(RepeatNode repeat, ushort next)
    {
        ushort first = next;
        if (repeat.Max is null)
        {
            first = Add(default);
            ushort body = Compile(repeat.Body, first);
            Instructions[first] = new(null, body, next);
        }

        for (int i = repeat.Min; i < repeat.Max; i++)
        {
            first = Add(new(null, Compile(repeat.Body, first), next));
        }

        for (int i = 0; i < repeat.Min; i++)
        {
            first = Compile(repeat.Body, first);
        }

        return first;
    }

    private ushort Add(Instruction instruction)
    {
        Instructions.Add(Instructions.Count <= ushort.MaxValue ? instruction : throw DocumentException.UnsupportedPattern());
        return (ushort)(Instructions.Count - 1);
    }
}
