using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;

namespace Holdfast.Resp.Monitoring;

/// <summary>How many errors were answered, by the code that each begins with. Thread-safe.</summary>
internal sealed class ErrorStatistics
{
    private const int LongestCode = 32;

    private readonly ConcurrentDictionary<string, StrongBox<long>> _counts = new(StringComparer.Ordinal);

    /// <summary>Each code with its number, by name.</summary>
    public IEnumerable<(string Code, long Count)> Counts =>
        _counts.OrderBy(static entry => entry.Key, StringComparer.Ordinal).Select(static entry => (entry.Key, Interlocked.Read(ref entry.Value.Value)));

    /// <summary>Counts an error by its text.</summary>
    public void Add(ReadOnlySpan<byte> text)
    {
        int end = text.IndexOf((byte)' ');
        ReadOnlySpan<byte> code = end < 0 ? text : text[..end];
        Span<char> name = stackalloc char[LongestCode];
        name = name[..Encoding.Latin1.GetChars(code[..Math.Min(code.Length, LongestCode)], name)];
        if (!_counts.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out StrongBox<long>? count))
        {
            count = _counts.GetOrAdd(name.ToString(), static _ => new StrongBox<long>());
        }

        Interlocked.Increment(ref count.Value);
    }

    /// <summary>Begins anew.</summary>
    public void Reset() => _counts.Clear();
}
