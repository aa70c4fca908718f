using System.Globalization;
using Holdfast.Primitives;

namespace Holdfast.Verify;

/// <summary>
/// What holders of a lock wrote while they had it, each write with its token, and what has to be there in the end: a text to which all of them appended. Not thread-safe.
/// </summary>
internal sealed class TokenLog
{
    // By their numbers, from 1.
    private readonly List<(string Name, Fate Fate)> _writes = [];

    private enum Fate
    {
        Unknown,
        Done,
        Refused,
    }

    /// <summary>How many writes were acknowledged.</summary>
    public int Done => _writes.Count(write => write.Fate == Fate.Done);

    /// <summary>How many were refused, since their token was of a former holder.</summary>
    public int Refused => _writes.Count(write => write.Fate == Fate.Refused);

    /// <summary>Begins a write with a token; gives its number, and what it is to append. Until it ends, its outcome is unknown.</summary>
    public (int Number, string Text) Begin(Revision token)
    {
        string name = string.Create(CultureInfo.InvariantCulture, $"{token}.{_writes.Count + 1}");
        _writes.Add((name, Fate.Unknown));
        return (_writes.Count, name + ",");
    }

    /// <summary>A write ended.</summary>
    public void End(int number, bool isDone) => _writes[number - 1] = (_writes[number - 1].Name, isDone ? Fate.Done : Fate.Refused);

    /// <summary>What is wrong with the text that all have written.</summary>
    public IEnumerable<string> Check(string text)
    {
        string[] written = text.Split(',', StringSplitOptions.RemoveEmptyEntries);
        HashSet<string> known = [.. _writes.Select(write => write.Name)];
        ulong highest = 0;
        foreach (string name in written)
        {
            if (!known.Contains(name))
            {
                yield return $"no client wrote '{name}'";
                continue;
            }

            ulong token = ulong.Parse(name.Split('.')[0], CultureInfo.InvariantCulture);
            if (token < highest)
            {
                yield return $"a write with token {token} took effect after a write with token {highest}";
            }

            highest = Math.Max(highest, token);
        }

        Dictionary<string, int> counts = written.CountBy(name => name).ToDictionary(StringComparer.Ordinal);
        foreach ((string name, Fate fate) in _writes)
        {
            int count = counts.GetValueOrDefault(name);
            if (fate == Fate.Done ? count != 1 : count > (fate == Fate.Unknown ? 1 : 0))
            {
                string outcome = fate switch { Fate.Done => "was acknowledged", Fate.Refused => "was refused", _ => "was sent once" };
                yield return string.Create(CultureInfo.InvariantCulture,
                    $"write {name} {outcome}, but appears {count} times in the stored value");
            }
        }
    }
}
