using System.Globalization;

namespace Holdfast.TestKit;

/// <summary>A row of <c>tests/releases.txt</c>.</summary>
/// <param name="Version">Its version, such as 0.1.0.</param>
/// <param name="Commit">The full hash of its commit.</param>
/// <param name="Level">Its highest feature level.</param>
/// <param name="Functions">How many functions it defines.</param>
public sealed record Release(string Version, string Commit, uint Level, int Functions)
{
    /// <summary>All releases, oldest first.</summary>
    public static IReadOnlyList<Release> All { get; } = ReadTable();

    public static Release First => All[0];

    public static Release Newest => All[^1];

    public static Release Of(string version) =>
        All.SingleOrDefault(release => release.Version == version)
        ?? throw new ArgumentException($"tests/releases.txt has no release '{version}'", nameof(version));

    private static Release[] ReadTable()
    {
        using var table = new StreamReader(typeof(Release).Assembly.GetManifestResourceStream("releases.txt")!);
        return [.. table.ReadToEnd().Split('\n').Where(line => line.Length > 0 && line[0] != '#').Select(Parse)];
    }

    private static Release Parse(string line) =>
        line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var version, { Length: 40 } commit, var level, var functions]
            ? new(version, commit, uint.Parse(level, CultureInfo.InvariantCulture), int.Parse(functions, CultureInfo.InvariantCulture))
            : throw new InvalidDataException($"tests/releases.txt: expected VERSION FULL-COMMIT LEVEL FUNCTIONS, but found '{line}'");
}
