using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files.Commands;

/// <summary>What a path is to an append-only file.</summary>
internal enum AppendOnlyRole
{
    None,

    /// <summary>All of one, or its last part.</summary>
    Last,

    /// <summary>A part that further commands follow in another file.</summary>
    Continued,
}

/// <summary>Finds the parts of an append-only file. Since Redis 7 it is a folder with a base, increments and a manifest.</summary>
internal static partial class AppendOnlyFiles
{
    private const string ManifestSuffix = ".manifest";

    /// <summary>Opens a file, or all parts that a manifest or the folder with it lists.</summary>
    /// <exception cref="IOException">It can't be read; the message says why.</exception>
    /// <exception cref="FormatException">The manifest is damaged, or no longer lists the file.</exception>
    public static (Stream Input, AppendOnlyRole Role) Open(string path)
    {
        string? manifest = Directory.Exists(path)
            ? ManifestIn(path)
            : path.EndsWith(ManifestSuffix, StringComparison.Ordinal) ? path : null;
        if (manifest is not null && PartsOf(manifest) is { } parts)
        {
            return (new JoinedFiles(parts), AppendOnlyRole.Last);
        }

        AppendOnlyRole role = File.Exists(path) ? RoleOf(Path.GetFullPath(path)) : AppendOnlyRole.None;
        return (InputFile.Open(path), role);
    }

    private static string? ManifestIn(string folder) =>
        Directory.GetFiles(folder, $"*{ManifestSuffix}")
            .Where(file => !Path.GetFileName(file).StartsWith("temp-", StringComparison.Ordinal)).ToArray() switch
        {
            [] => null,
            [var manifest] => manifest,
            _ => throw new FormatException("the folder has several manifests; pass the path of the manifest that you want to import"),
        };

    private static AppendOnlyRole RoleOf(string path)
    {
        Match name = PartName().Match(Path.GetFileName(path));
        if (!name.Success)
        {
            return Path.GetFileName(path).Split('.').Skip(1).Contains("aof") ? AppendOnlyRole.Last : AppendOnlyRole.None;
        }

        string folder = Path.GetDirectoryName(path)!;
        string manifest = Path.Combine(folder, name.Groups["log"].Value + ManifestSuffix);
        IEnumerable<string> later;
        if (File.Exists(manifest) && PartsOf(manifest) is { } parts && parts.TrueForAll(File.Exists))
        {
            later = parts.Contains(path)
                ? parts.Skip(parts.IndexOf(path) + 1)
                : throw new FormatException(
                    $"the file is left over from an earlier AOF rewrite: {Path.GetFileName(manifest)} doesn't list it; import the folder "
                    + $"instead");
        }
        else
        {
            later = Directory.EnumerateFiles(folder).Where(file => PartName().Match(Path.GetFileName(file)) is { Success: true } other
                && other.Groups["log"].Value == name.Groups["log"].Value && RankOf(other) > RankOf(name));
        }

        return later.Any(file => new FileInfo(file).Length > 0) ? AppendOnlyRole.Continued
            : later.Any() || RankOf(name) > 0 || File.Exists(manifest) || name.Groups["form"].Value == "aof" ? AppendOnlyRole.Last
            : AppendOnlyRole.None;
    }

    private static long RankOf(Match name) =>
        name.Groups["kind"].Value == "base" ? 0 : long.Parse(name.Groups["sequence"].Value, CultureInfo.InvariantCulture);

    /// <summary>The base and the increments in their order; null if the file is no manifest of Redis.</summary>
    private static List<string>? PartsOf(string manifest)
    {
        using var reader = new StreamReader(InputFile.Open(manifest));
        List<string> parts = [];
        for (long number = 1; reader.ReadLine() is { } line; number++)
        {
            if (line.Trim() is "" or ['#', ..])
            {
                continue;
            }

            if (parts.Count == 0 && !line.Contains("seq ", StringComparison.Ordinal))
            {
                return null;
            }

            // file NAME seq NUMBER type b|i|h, and further pairs. History files are obsolete.
            string[][] pairs = [.. InlineWords.Split(Encoding.UTF8.GetBytes(line), number).Select(Encoding.UTF8.GetString).Chunk(2)];
            string? Value(string key) => pairs.FirstOrDefault(pair => pair.Length == 2 && pair[0] == key)?[1];
            if (Value("file") is not { } file || file != Path.GetFileName(file) || Value("type") is not ("b" or "i" or "h"))
            {
                throw new FormatException($"line {number} of {Path.GetFileName(manifest)} is damaged");
            }

            if (Value("type") != "h")
            {
                parts.Insert(
                    Value("type") == "b" ? 0 : parts.Count, Path.Combine(Path.GetDirectoryName(Path.GetFullPath(manifest))!, file));
            }
        }

        return parts.Count > 0 ? parts : null;
    }

    [GeneratedRegex(@"\A(?<log>.+)\.(?<sequence>[0-9]{1,18})\.(?<kind>base|incr)\.(?<form>rdb|aof)(\.gz)?\z",
        RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex PartName();
}
