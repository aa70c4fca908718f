using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>The data of a cluster that its copy lacks: a line for each cause, with its first key. Not thread-safe.</summary>
/// <param name="text">The <see cref="Text"/> of an earlier run.</param>
internal sealed class Omissions(string? text)
{
    private readonly List<string> _lines = [.. text?.Split('\n') ?? []];

    public IReadOnlyList<string> Lines => _lines;

    /// <summary>The lines, for the record of the copy; null if there are none.</summary>
    public string? Text => _lines.Count == 0 ? null : string.Join('\n', _lines);

    public void Add(string what, byte[] key)
    {
        if (!_lines.Exists(line => line.StartsWith(what, StringComparison.Ordinal)))
        {
            _lines.Add($"{what} (first: {SkipReport.Describe(SourceKey.Of(key))})");
        }
    }
}
