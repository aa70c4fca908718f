using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Cli.Hosting;
using Holdfast.Transfer.Input;

namespace Holdfast.Cli.Settings.RedisServer;

/// <summary>Reads a redis.conf or an ACL file, with the quoting rules of Redis.</summary>
internal static partial class ConfFile
{
    private const int MaxIncludeDepth = 16;

    /// <summary>Appends a file's directives to a list.</summary>
    /// <exception cref="UsageException">A file can't be read, or has a malformed line.</exception>
    public static async Task ReadAsync(string path, List<Directive> directives, int depth, CancellationToken cancellationToken)
    {
        foreach ((string line, string place) in await ReadLinesAsync(path, cancellationToken))
        {
            if (Split(line, place) is [var name, .. var words])
            {
                await AddAsync(new Directive(name.ToLowerInvariant(), words, place), directives, depth, cancellationToken);
            }
        }
    }

    /// <summary>Reads the <c>user</c> lines of an ACL file. As in Redis, it has no quoting: a quote is part of its word.</summary>
    /// <exception cref="UsageException">The file can't be read, or has another kind of line.</exception>
    public static async Task<List<Directive>> ReadAclAsync(string path, CancellationToken cancellationToken) =>
    [
        .. from line in await ReadLinesAsync(path, cancellationToken)
           select RequireText([.. line.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries)], line.Place) is ["user", .. var words]
               ? new Directive("user", words, line.Place)
               : throw new UsageException($"{line.Place}: a line of an ACL file must start with 'user' and a name"),
    ];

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

        return RequireText(words, place);
    }

    private static string[] RequireText(List<string> words, string place) =>
        words.Exists(word => word.Contains('\uFFFD', StringComparison.Ordinal))
            ? throw new UsageException($"{place}: the line is not UTF-8 text; save the file as UTF-8")
            : [.. words];

    // Leaves out blank lines and comments.
    private static async Task<IEnumerable<(string Text, string Place)>> ReadLinesAsync(string path, CancellationToken cancellationToken)
    {
        string[] lines = (await ReadTextAsync(path, cancellationToken)).Replace("\r\n", "\n", StringComparison.Ordinal).Split('\n', '\r');
        return from line in lines.Index()
               let text = line.Item.Trim(' ', '\t')
               where text is not ("" or ['#', ..])
               select (text, string.Create(CultureInfo.InvariantCulture, $"{path}:{line.Index + 1}"));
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
            PipeReader text = await TextInput.DecodeAsync(file, cancellationToken);

            // As in Redis, a comment may have any bytes. RequireText checks the words.
            using var reader = new StreamReader(text.AsStream());
            return await reader.ReadToEndAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or InvalidTextException)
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
