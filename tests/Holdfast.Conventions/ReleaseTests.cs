using System.Xml.Linq;
using Holdfast.TestKit;

namespace Holdfast.Conventions;

/// <summary>Checks that the repository agrees with <c>tests/releases.txt</c>. See <c>docs/internals/releasing.md</c>.</summary>
public sealed class ReleaseTests
{
    private static readonly string Current = XDocument.Load(Repository.Path("Directory.Build.props")).Descendants("Version").Single().Value;

    [Fact]
    public void Each_release_follows_the_one_before_it() => Assert.All(Release.All.Zip(Release.All.Skip(1)), pair =>
    {
        Assert.True(Version.Parse(pair.First.Version) < Version.Parse(pair.Second.Version));
        Assert.True(pair.First.Level <= pair.Second.Level);
    });

    [Fact]
    public void The_current_version_is_not_that_of_a_release() => Assert.True(
        Version.Parse(Current) > Version.Parse(Release.Newest.Version),
        $"{Release.Newest.Version} is released, so Directory.Build.props needs a higher version than {Current}");

    [Fact]
    public void The_chart_has_the_current_version()
    {
        string[] chart = File.ReadAllLines(Repository.Path("deploy/helm/holdfast/Chart.yaml"));

        Assert.Contains($"version: {Current}", chart);
        Assert.Contains($"appVersion: \"{Current}\"", chart);
    }

    [Fact]
    public void The_Compose_files_have_the_current_version() => Assert.All(
        Directory.GetFiles(Repository.Path("deploy/compose"), "*.yaml"),
        file => Assert.Contains($"holdfast:{Current}}}", File.ReadAllText(file), StringComparison.Ordinal));

    [Fact]
    public void The_changelog_has_the_current_version_and_each_release_with_its_commit()
    {
        string changelog = File.ReadAllText(Repository.Path("CHANGELOG.md"));

        Assert.Contains($"\n## {Current}\n", changelog, StringComparison.Ordinal);
        Assert.All(Release.All, release =>
            Assert.Contains($"\n## {release.Version}\n\nCommit {release.Commit[..8]}.", changelog, StringComparison.Ordinal));
    }

    // The analyzers keep each package's members equal to its two lists. This test keeps released members in the lists.
    [ReleaseFact]
    public void Every_member_that_a_release_listed_is_listed_as_shipped()
    {
        string[] shipped = [.. Repository.Files("src", "PublicAPI.Shipped.txt").SelectMany(File.ReadLines)];
        Assert.NotEmpty(ReleaseHistory.LinesOf(Release.Newest, "src/*/PublicAPI.*.txt"));
        foreach (Release release in Release.All)
        {
            string[] missing = [.. ReleaseHistory.LinesOf(release, "src/*/PublicAPI.*.txt").Except(shipped)];
            Assert.True(
                missing.Length == 0, $"No PublicAPI.Shipped.txt has these members of {release.Version}:\n{string.Join('\n', missing)}");
        }
    }
}
