using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>Converts values from the notation of Redis to that of Holdfast's settings.</summary>
internal static class RedisValues
{
    /// <summary>The pairs of all <c>save</c> directives since the last one without any.</summary>
    public static List<(int Seconds, int Changes)> SavePoints(IEnumerable<Directive> saves)
    {
        static int? NumberOf(string word) => int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int n) ? n : null;
        List<(int, int)> points = [];
        foreach (Directive save in saves)
        {
            int[] numbers = [.. save.Words.SelectMany(static words => words.Split(' ')).Select(NumberOf).OfType<int>()];
            points = numbers.Length == 0
                ? []
                : [.. points, .. numbers.Chunk(2).Where(static pair => pair.Length == 2).Select(static pair => (pair[0], pair[1]))];
        }

        return points;
    }

    /// <summary>The value of <c>--max-memory</c>. In Redis, <c>1m</c> is 1,000,000 bytes and <c>1mb</c> is 1,048,576.</summary>
    public static string MaxMemory(Directive directive)
    {
        string text = directive.Value().ToLowerInvariant();
        string digits = text.TrimEnd('k', 'm', 'g', 'b');
        long unit = text[digits.Length..] switch
        {
            "" or "b" => 1,
            "k" => 1_000,
            "kb" => 1L << 10,
            "m" => 1_000_000,
            "mb" => 1L << 20,
            "g" => 1_000_000_000,
            "gb" => 1L << 30,
            _ => 0,
        };
        if (unit == 0 || !long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long count)
            || count > long.MaxValue / unit)
        {
            throw directive.Error($"'{text}' is not a size such as 100mb or 2gb");
        }

        return count == 0 ? "off" : (count * unit).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>The value of <c>--log-level</c>. Even with <c>nothing</c>, a node logs the error that stops it.</summary>
    public static string LogLevel(Directive directive) => directive.OneOf("debug", "verbose", "notice", "warning", "nothing") switch
    {
        "notice" => "info",
        "warning" => "warning",
        "nothing" => "critical",
        _ => "debug",
    };

    /// <summary>The value of <c>--bind</c>. An address that starts with a dash is skipped if the machine doesn't have it.</summary>
    public static string Bind(Directive directive) => string.Join(
        ',',
        from word in directive.Words
        let address = word.TrimStart('-') switch { "*" => "0.0.0.0", "::*" => "::", var other => other }
        where !word.StartsWith('-') || IsAvailable(address)
        select address);

    private static bool IsAvailable(string text) =>
        !IPAddress.TryParse(text, out IPAddress? address) || address.Equals(IPAddress.Any)
        || (address.Equals(IPAddress.IPv6Any) && Socket.OSSupportsIPv6)
        || (address.AddressFamily == AddressFamily.InterNetwork && IPAddress.IsLoopback(address))
        || NetworkInterface.GetAllNetworkInterfaces().Any(
            card => card.GetIPProperties().UnicastAddresses.Any(own => own.Address.Equals(address)));
}
