using System.Globalization;
using System.Text;

namespace Holdfast.Workbench.Verify.Clients;

/// <summary>
/// Builds the keys of one run: its own prefix, then the number of the round. No other key can be built with it, so a run on an external
/// cluster touches only its own keys.
/// </summary>
internal sealed class KeyNames(string run)
{
    private const char End = ':';

    // Clusters may be partitioned by what is before the first slash, so there is none.
    private readonly string _prefix = $"holdfast-verify{End}{run}{End}";

    /// <summary>What all keys of the run begin with.</summary>
    public byte[] All => Encoding.Latin1.GetBytes(_prefix);

    /// <summary>What all keys of a round begin with.</summary>
    public byte[] AllOf(int round) => Of(round, "");

    /// <summary>A key as the cluster has it.</summary>
    public byte[] Of(int round, string key) => Encoding.Latin1.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{_prefix}{round}{End}{key}"));

    /// <summary>A key as its round has it; null when it is none of this run.</summary>
    public (int Round, string Key)? Find(ReadOnlySpan<byte> stored)
    {
        string text = Encoding.Latin1.GetString(stored);
        int end = text.StartsWith(_prefix, StringComparison.Ordinal) ? text.IndexOf(End, _prefix.Length) : -1;
        return end > 0 && int.TryParse(text.AsSpan(_prefix.Length, end - _prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out int round)
            ? (round, text[(end + 1)..])
            : null;
    }

    /// <inheritdoc/>
    public override string ToString() => _prefix;
}
