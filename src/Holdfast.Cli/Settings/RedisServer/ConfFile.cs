using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Cli.Hosting;
using Holdfast.Transfer.Input;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>Reads a redis.conf, with the quoting rules of Redis.</summary>
internal static partial class ConfFile
{
    private const int MaxIncludeDepth = 16;

    /// <summary>Appends a file's directives to a list.</summary>
    /// <exception cref="UsageException">A file can't be read, or has a malformed line.</exception>
    public static async Task ReadAsync(string path, List<Directive> directives, int depth, CancellationToken cancellationToken)
    {
        string[] lines = (await ReadTextAsync(path, cancellationToken)).Replace("\r\n", "\n", StringComparison.Ordinal).Split('\n', '\r');
        for (int i = 0; i < lines.Length; i++)
        {
            string line = lines[i].Trim(' ', '\t', '\uFEFF');
            string place = string.Create(CultureInfo.InvariantCulture, $"{path}:{i + 1}");
            if (!line.StartsWith('#') && Split(line, place) is [var name, .. var words])
            {
                await AddAsync(new Directive(name.ToLowerInvariant(), words, place), directives, depth, cancellationToken);
            }
        }
    }

    /// <summary>Appends a directive to a list. For <c>include</c>, appends the directives of the files that it names.</summary>
    public static async Task AddAsync(Directive directive, List<Directive> directives, int depth, CancellationToken cancellationToken)
    {
        if (directive.Name != "include")
        {
            directives.Add(directive);
            return;
        }

        if (depth == MaxIncludeDepth)
        {
            throw directive.Error("the files include each other");
        }

        // Redis changes its working directory as soon as it reads 'dir'.
        string path = Path.Combine(directives.FindLast(known => known.Name == "dir")?.Value() ?? "", directive.Value());
        (string folder, string pattern) = (Path.GetDirectoryName(path) is { Length: > 0 } named ? named : ".", Path.GetFileName(path));
        if (folder.AsSpan().ContainsAny("*?[") || pattern.Contains('[', StringComparison.Ordinal))
        {
            throw directive.Error("the only supported wildcards are * and ?, and only in the file name");
        }

        IEnumerable<string> files = !pattern.AsSpan().ContainsAny("*?") ? [path]
            : Directory.Exists(folder) ? Directory.GetFiles(folder, pattern).Where(file => Path.GetFileName(file)[0] != '.')
            : [];
        foreach (string file in files.Order(StringComparer.Ordinal))
        {
            await ReadAsync(file, directives, depth + 1, cancellationToken);
        }
    }

    /// <summary>Splits a line into words.</summary>
    /// <exception cref="UsageException">A quote is not closed, or a word is not UTF-8 text.</exception>
    public static string[] Split(string line, string place)
    {
        List<string> words = [];
        for (int at = 0; !line.AsSpan(at).IsWhiteSpace();)
        {
            Match word = Word().Match(line, at);
            if (!word.Success)
            {
                throw new UsageException($"{place}: unbalanced quotes; a closing quote must be followed by a space");
            }

            string single = word.Groups["single"].Value.Replace("\\'", "'", StringComparison.Ordinal);
            words.Add(word.Groups["bare"].Value + single + Unescape(word.Groups["double"].Value));
            at += word.Length;
        }

        return words.Exists(word => word.Contains('\uFFFD', StringComparison.Ordinal))
            ? throw new UsageException($"{place}: the line is not UTF-8 text; save the file as UTF-8")
            : [.. words];
    }

    // \xHH is a byte, so the escapes are replaced in the UTF-8 form, which Latin-1 maps to one character per byte.
    private static string Unescape(string quoted)
    {
        string bytes = Escape().Replace(Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(quoted)), static escape => escape.Value[1..] switch
        {
            ['x', _, _] hex => Encoding.Latin1.GetString(Convert.FromHexString(hex[1..])),
            "n" => "\n",
            "r" => "\r",
            "t" => "\t",
            "b" => "\b",
            "a" => "\a",
            var other => other,
        });
        return Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(bytes));
    }

    private static async Task<string> ReadTextAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            await using FileStream file = InputFile.Open(path);
            PipeReader text = await TextInput.OpenAsync(file, declared: null, cancellationToken);
            using var reader = new StreamReader(text.AsStream());
            return await reader.ReadToEndAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or FormatException or InvalidDataException or DecoderFallbackException)
        {
            throw new UsageException($"can't read the Redis configuration {path}: {failure.Message}");
        }
    }

    [GeneratedRegex(
        """\G(?>[ \t]*)(?<bare>[^ \t"']*)("(?<double>(\\.|[^"\\])*)"|'(?<single>(?>\\'|[^'])*)')?(?=[ \t]|$)""",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Word();

    [GeneratedRegex(@"\\(x[0-9a-fA-F]{2}|.)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex Escape();
}
