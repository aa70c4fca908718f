using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Upgrades;

/// <summary>The programs of the releases, built from the repository's history.</summary>
internal static class ReleasedProgram
{
    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(7);

    private static readonly string Script = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Upgrades", "released.sh");

    /// <summary>Builds a release unless it is cached, and returns the path of its program.</summary>
    public static async Task<string> BuildAsync(Release release) =>
        (await Tool.RunAsync(Script, [release.Version], patience: BuildTimeout)).Succeeded().Lines[^1];
}
