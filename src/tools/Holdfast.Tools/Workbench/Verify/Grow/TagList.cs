namespace Holdfast.Workbench.Verify.Grow;

/// <summary>
/// A key to which clients append unique tags, with the replies that they received. The value only grows, so each reply can be checked on
/// arrival, and the final value shows the fate of every write. Thread-safe.
/// </summary>
internal sealed class TagList(string key)
{
    /// <summary>What each tag ends with.</summary>
    public const char End = ';';

    private readonly Lock _lock = new();
    private readonly Dictionary<string, long> _ends = new(StringComparer.Ordinal);
    private readonly HashSet<string> _uncertain = new(StringComparer.Ordinal);
    private string _longest = "";
    private long _known;

    public string Key => key;

    /// <summary>The greatest length that any client has seen. Requests sent from now on must not see a smaller one.</summary>
    public long Known
    {
        get
        {
            lock (_lock)
            {
                return _known;
            }
        }
    }

    /// <summary>An append was acknowledged with the length that it led to. Gives the broken rule, if any.</summary>
    public string? Acknowledged(string tag, long length, long knownBefore)
    {
        lock (_lock)
        {
            _ends.Add(tag, length);
            _known = Math.Max(_known, length);
            return length >= knownBefore + tag.Length ? null
                : $"{key} was already {knownBefore} bytes long, but a later append of {tag.Length} bytes "
                    + $"returned a total length of only {length}";
        }
    }

    /// <summary>An append may have taken effect.</summary>
    public void Uncertain(string tag)
    {
        lock (_lock)
        {
            _uncertain.Add(tag);
        }
    }

    /// <summary>The key was read. Gives the broken rule, if any.</summary>
    public string? Read(string value, long knownBefore)
    {
        lock (_lock)
        {
            (string shorter, string longer) = value.Length < _longest.Length ? (value, _longest) : (_longest, value);
            _longest = longer;
            _known = Math.Max(_known, value.Length);
            return value.Length < knownBefore
                ? $"stale read: {key} was already {knownBefore} bytes long, but a later read returned only {value.Length} bytes"
                : longer.StartsWith(shorter, StringComparison.Ordinal) ? null
                : $"two reads of {key} disagree about the order of its writes";
        }
    }

    /// <summary>Compares the final value with all that clients were told. Gives the broken rules.</summary>
    public IEnumerable<string> Check(string final)
    {
        lock (_lock)
        {
            List<string> broken = [];
            HashSet<string> present = new(StringComparer.Ordinal);
            int end = 0;
            foreach (string tag in final.Split(End, StringSplitOptions.RemoveEmptyEntries).Select(text => text + End))
            {
                end += tag.Length;
                if (!present.Add(tag))
                {
                    broken.Add($"write {tag} is in {key} twice");
                }
                else if (!_ends.TryGetValue(tag, out long told) ? !_uncertain.Contains(tag) : told != end)
                {
                    broken.Add(told == 0 ? $"write {tag} is in {key}, although the server reported it as not applied"
                        : $"write {tag} ends at byte {end} of {key}, but according to the server's reply it should end at byte {told}");
                }
            }

            broken.AddRange(_ends.Keys.Where(tag => !present.Contains(tag)).Select(tag =>
                $"acknowledged write {tag} is missing from {key}"));
            return broken;
        }
    }
}
