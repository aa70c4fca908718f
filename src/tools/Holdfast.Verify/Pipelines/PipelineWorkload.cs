using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>
/// Draws pipelines that read and write a few keys of one client again and again. The keys have no hash tag, so they lie in different
/// partitions, and the MSETs among the commands are transactions that other clients' pipelines meet.
/// </summary>
/// <param name="client">The client's number.</param>
/// <param name="random">What is drawn from.</param>
public sealed class PipelineWorkload(int client, SeededRandom random)
{
    /// <summary>What the keys of all pipelines begin with.</summary>
    public const string KeyPrefix = "pipeline-";

    private const int MaxCommands = 24;

    /// <summary>The check tries all orders of a key's writes whose outcome is unknown, so there must be few.</summary>
    private const int MaxWritesOfKey = 5;

    private int _generation;
    private int _values;

    /// <summary>The next pipeline, without outcomes.</summary>
    public IReadOnlyList<PipelineCommand> Next()
    {
        List<PipelineCommand> pipeline = [];
        for (int left = random.Next(2, MaxCommands + 1); left > 0; left--)
        {
            PipelineCommand command = Draw();
            if (!command.IsWrite
                || command.Keys.All(key => pipeline.Count(sent => sent.IsWrite && sent.Keys.Contains(key)) < MaxWritesOfKey))
            {
                pipeline.Add(command);
            }
        }

        return pipeline;
    }

    /// <summary>Takes the outcomes of a pipeline. After a write of unknown outcome it goes on with new keys.</summary>
    public void Saw(IEnumerable<PipelineCommand> pipeline) =>
        _generation += pipeline.Any(static command => command is { IsWrite: true, Outcome: OperationOutcome.Unknown }) ? 1 : 0;

    /// <summary>Reads of all keys that some commands named, to see what they left.</summary>
    public static IReadOnlyList<PipelineCommand> ReadAll(IEnumerable<PipelineCommand> commands) =>
    [
        .. commands.SelectMany(static command => command.Keys).Distinct()
            .Select(static key => new PipelineCommand(key.Contains("list", StringComparison.Ordinal) ? "LRANGE" : "GET", [key])),
    ];

    private PipelineCommand Draw() => random.Next(16) switch
    {
        < 3 => new("RPUSH", [AnyKey("list")], NextValue()),
        < 6 => new("LRANGE", [AnyKey("list")]),
        < 7 => new("DEL", [AnyKey("list")]),
        < 9 => new("GET", [AnyKey("counter")]),
        < 11 => new("INCR", [AnyKey("counter")]),
        < 13 => new("GET", [AnyKey("string")]),
        < 15 => new("SET", [AnyKey("string")], NextValue()),
        _ => new("MSET", [Key("string", 0), Key("string", 1)], NextValue()),
    };

    private string AnyKey(string kind) => Key(kind, random.Next(2));

    private string Key(string kind, int number) => $"{KeyPrefix}{client}-{_generation}-{kind}{number}";

    private string NextValue() => $"v{++_values}";
}
