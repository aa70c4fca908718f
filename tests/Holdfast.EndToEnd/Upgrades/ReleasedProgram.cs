using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Upgrades;

/// <summary>The programs of the releases, built from the repository's history.</summary>
internal static class ReleasedProgram
{
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(7);

    private static readonly string Script = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Upgrades", "released.sh");

    /// <summary>The releases to test: the newest, unless <c>HOLDFAST_RELEASES</c> is <c>all</c> or a comma-separated list.</summary>
    public static IEnumerable<Release> Selected => Environment.GetEnvironmentVariable("HOLDFAST_RELEASES") switch
    {
        null or "" => [Release.Newest],
        "all" => Release.All,
        string versions => versions.Split(',').Select(Release.Of),
    };

    /// <summary>Builds a release unless it is cached, and returns the path of its program.</summary>
    public static async Task<string> BuildAsync(Release release) =>
        (await Tool.RunAsync(Script, [release.Version], patience: BuildTimeout)).Succeeded().Lines[^1];
}
