using Holdfast.Transfer.Formatting;

namespace Holdfast.Transfer.Files;

/// <summary>The members of an imported file that say nothing about a record, counted by name. Not thread-safe.</summary>
internal sealed class UnknownFields
{
    private const int MostNames = 20;

    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);
    private long _others;

    public bool IsEmpty => _counts.Count == 0;

    public IEnumerable<string> Names => _counts.Keys;

    public void Add(string name)
    {
        if (_counts.Count < MostNames || _counts.ContainsKey(name))
        {
            _counts[name] = _counts.GetValueOrDefault(name) + 1;
        }
        else
        {
            _others++;
        }
    }

    /// <summary>The names, each with its count.</summary>
    public override string ToString()
    {
        IEnumerable<string> names = _counts.Select(name => $"{PlainText.Quoted(name.Key)} ({name.Value}×)");
        return string.Join(", ", _others == 0 ? names : names.Append($"others ({_others}×)"));
    }
}
