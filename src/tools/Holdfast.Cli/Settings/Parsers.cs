using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Holdfast.Backup.Stores;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Server;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Settings;

/// <summary>How the texts of settings and flags are read.</summary>
internal static partial class Parsers
{
    /// <summary>Describes the values that <see cref="Partitions"/> accepts.</summary>
    public const string ExpectedPartitions = "a number from 1 to 1024, or auto";

    /// <summary>A whole number within bounds.</summary>
    public static SettingParser<int> Between(int least, int most) => (string text, out int value) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value) && value >= least && value <= most;

    /// <summary>The same, for a setting that may be unset.</summary>
    public static SettingParser<T?> Optional<T>(SettingParser<T> parser)
        where T : struct => (string text, out T? value) =>
    {
        bool read = parser(text, out T present);
        value = read ? present : null;
        return read;
    };

    public static bool Port(string text, out int value) => Between(1, ushort.MaxValue)(text, out value);

    /// <summary>A port, or 0, which <c>off</c> means.</summary>
    public static bool PortOrOff(string text, out int value) =>
        Word(text, out value, ("off", 0)) || Between(0, ushort.MaxValue)(text, out value);

    /// <summary>A list of <c>PORT=PORT</c> in which no first port repeats.</summary>
    public static bool PortPairs(string text, out IReadOnlyDictionary<int, int> value)
    {
        Dictionary<int, int> pairs = [];
        value = pairs;
        return List(text).TrueForAll(pair =>
            pair.Split('=') is [var left, var right] && Port(left, out int from) && Port(right, out int to) && pairs.TryAdd(from, to));
    }

    public static bool Odd(string text, out int value) => Between(1, 99)(text, out value) && int.IsOddInteger(value);

    /// <summary>A number of partitions; <c>auto</c> is null.</summary>
    public static bool Partitions(string text, out int? value) =>
        Word(text, out value, ("auto", null)) || Optional(Between(1, SlotLayout.MaxPartitions))(text, out value);

    public static bool Id(string text, out uint value) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value);

    public static bool Text(string text, out string value) => (value = text).Length > 0;

    /// <summary>Where backups are; a folder is taken from where the program was started.</summary>
    public static bool BackupPlace(string text, out string value)
    {
        value = text.Contains("://", StringComparison.Ordinal) ? text : Path.GetFullPath(text);
        try
        {
            BackupStores.Open(value);
            return text.Length > 0;
        }
        catch (BackupStoreException wrong)
        {
            throw new FormatException(wrong.Message, wrong);
        }
    }

    public static bool HttpAddress(string text, out Uri? value) => Uri.TryCreate(text, UriKind.Absolute, out value) && value.Scheme is "http" or "https";

    public static bool Switch(string text, out bool value) => Word(text, out value, ("true", true), ("false", false));

    public static bool OnOff(string text, out bool value) =>
        Word(text, out value, ("on", true), ("off", false), ("true", true), ("false", false));

    /// <summary>One of some words.</summary>
    public static bool Word<T>(string text, out T value, params ReadOnlySpan<(string Word, T Value)> words)
    {
        foreach ((string word, T meaning) in words)
        {
            if (text.Equals(word, StringComparison.OrdinalIgnoreCase))
            {
                value = meaning;
                return true;
            }
        }

        value = default!;
        return false;
    }

    /// <summary>An address with its port: one to tell others can't leave it to a default.</summary>
    public static bool EndpointOf(string text, out Endpoint? value) =>
        Endpoint.TryParse(text, out value) && text.TrimEnd().TrimEnd('/').EndsWith($":{value.Port}", StringComparison.Ordinal);

    /// <summary>Addresses of nodes, with commas or blanks between them.</summary>
    /// <exception cref="FormatException">One is none; the message says why.</exception>
    public static bool Endpoints(string text, out IReadOnlyList<Endpoint> value)
    {
        value = Endpoint.ParseList(string.Join(',', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)));
        return true;
    }

    public static bool Words(string text, out IReadOnlyList<string> value) => (value = List(text)).Count > 0;

    /// <summary>Addresses to listen on, of which <c>localhost</c> is loopback.</summary>
    public static bool Addresses(string text, out IReadOnlyList<IPAddress> value)
    {
        var addresses = new List<IPAddress>();
        value = addresses;
        foreach (string part in List(text))
        {
            if (part == "localhost")
            {
                addresses.AddRange([IPAddress.Loopback, IPAddress.IPv6Loopback]);
            }
            else if (IPAddress.TryParse(part, out IPAddress? address))
            {
                addresses.Add(address);
            }
            else
            {
                return false;
            }
        }

        return addresses.Count > 0;
    }

    /// <summary>A number of bytes, with an optional unit of 1,024: <c>512MiB</c>, <c>2G</c>.</summary>
    public static bool Bytes(string text, out long value)
    {
        value = 0;
        Match match = BytesForm().Match(text);
        if (!match.Success || !long.TryParse(match.Groups["n"].ValueSpan, CultureInfo.InvariantCulture, out long number))
        {
            return false;
        }

        int shift = 10 * (" kmgt".IndexOf(match.Groups["u"].Value.PadLeft(1).ToLowerInvariant(), StringComparison.Ordinal));
        value = number << shift;
        return value >> shift == number && value > 0;
    }

    /// <summary>The same, of so many bytes at least.</summary>
    public static SettingParser<long> BytesFrom(long least) => (string text, out long value) => Bytes(text, out value) && value >= least;

    /// <summary>What <see cref="MaxMemory"/> gives for <c>auto</c>.</summary>
    public const long AutoMemory = 0;

    /// <summary>A memory limit with a minimum; <c>off</c> sets no limit, and <c>auto</c> follows the limit of the process.</summary>
    public static SettingParser<long?> MaxMemory(long least) => (string text, out long? value) =>
        Word(text, out value, ("off", null), ("auto", AutoMemory)) || Optional(BytesFrom(least))(text, out value);

    /// <summary>The same, of so many bytes at most.</summary>
    public static SettingParser<int> BytesUpTo(int most) => (string text, out int value) =>
    {
        bool fits = Bytes(text, out long bytes) && bytes <= most;
        value = fits ? (int)bytes : 0;
        return fits;
    };

    /// <summary>How much is kept for watches: a number of bytes, and perhaps a comma and a duration.</summary>
    public static bool WatchHistory(string text, out WatchHistory? value)
    {
        value = null;
        string[] parts = text.Split(',', StringSplitOptions.TrimEntries);
        TimeSpan time = Server.WatchHistory.DefaultTime;
        if (parts.Length > 2
            || !Bytes(parts[0], out long bytes)
            || bytes < Server.WatchHistory.MinBytes
            || (parts.Length == 2 && !Duration(parts[1], out time)))
        {
            return false;
        }

        value = new WatchHistory(bytes, time);
        return true;
    }

    /// <summary>How long something may take: an integer with ms, s, m, h or d, of what timers take at most, about 24 days.</summary>
    public static bool Duration(string text, out TimeSpan value) => Units.TryParseDuration(text, int.MaxValue, out value);

    /// <summary>After how long a node counts as dead; <c>off</c> is never. Less than 5 s could be a restart.</summary>
    public static bool DeadAfter(string text, out TimeSpan? value)
    {
        if (Word(text, out value, ("off", null)))
        {
            return true;
        }

        bool isDuration = Duration(text, out TimeSpan time) && time >= TimeSpan.FromSeconds(5);
        value = isDuration ? time : null;
        return isDuration;
    }

    private static List<string> List(string text) =>
        [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)];

    [GeneratedRegex(
        "^(?<n>[0-9]+)((?<u>[kmgt])(i?b)?)?$", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex BytesForm();
}
