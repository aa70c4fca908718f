using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace Holdfast.Conventions;

/// <summary>Keeps THIRD-PARTY-NOTICES current. It names versions, so that somebody checks the license at each update.</summary>
public sealed class NoticesTests
{
    private const string PackagePrefix = "Package: ";

    private static readonly string[] Notices = File.ReadAllLines(Repository.Path("THIRD-PARTY-NOTICES"));

    [Fact]
    public void The_notices_list_exactly_the_packages_that_the_program_bundles()
    {
        string[] listed =
        [
            .. Notices.Where(line => line.StartsWith(PackagePrefix, StringComparison.Ordinal)).Select(line => line[PackagePrefix.Length..]),
        ];
        string[] bundled = [.. BundledPackages()];
        string[] changes =
        [
            .. bundled.Except(listed).Select(package => $"check the license of {package}, and add it to THIRD-PARTY-NOTICES"),
            .. listed.Except(bundled).Select(package => $"remove {package} from THIRD-PARTY-NOTICES"),
        ];
        Assert.True(changes.Length == 0, string.Join('\n', changes));
    }

    [Fact]
    public void The_notices_repeat_every_copyright_comment_of_the_sources()
    {
        IEnumerable<string> copyrights = Repository.Files("src", "*.cs").Concat(Repository.Files("src", "*.ts"))
            .SelectMany(File.ReadLines)
            .Select(line => line.TrimStart(' ', '/', '*'))
            .Where(line => line.StartsWith("Copyright ", StringComparison.Ordinal));
        Assert.NotEmpty(copyrights);
        Assert.Empty(copyrights.Except(Notices));
    }

    private static IEnumerable<string> BundledPackages()
    {
        HashSet<string> analyzers =
        [
            .. XDocument.Load(Repository.Path("Directory.Packages.props"))
                .Descendants("GlobalPackageReference")
                .Select(reference => reference.Attribute("Include")!.Value),
        ];
        JsonNode lockFile = JsonNode.Parse(File.ReadAllText(Repository.Path("src/tools/Holdfast.Cli/packages.lock.json")))!;
        return lockFile["dependencies"]!.AsObject()
            .SelectMany(target => target.Value!.AsObject())
            .Where(package => (string?)package.Value!["type"] != "Project" && !analyzers.Contains(package.Key))
            .Select(package => $"{package.Key} {package.Value!["resolved"]}");
    }
}
