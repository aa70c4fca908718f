using System.Text.RegularExpressions;

namespace Holdfast.Conventions;

/// <summary>Checks that the code has no unfinished or flaky parts.</summary>
public sealed partial class TidinessTests
{
    [Fact]
    public void Nothing_is_left_for_later() => Assert.Empty(Matches("src", Unfinished()));

    [Fact]
    public void Tests_wait_for_conditions_not_for_time() => Assert.Empty(Matches("tests", FixedSleep()));

    [Fact]
    public void Nullable_is_never_turned_off() => Assert.Empty(Matches("src", NullableOff()));

    [Fact]
    public void The_packages_of_every_project_are_locked() => Assert.All(
        Repository.Projects("src").Concat(Repository.Projects("tests")),
        project => Assert.True(File.Exists(Path.Combine(Path.GetDirectoryName(project)!, "packages.lock.json")), project));

    [Fact]
    public void Scripts_can_be_run() => Assert.All(
        [
            "holdfast", "pack.sh", "deploy/linux/pack.sh", "deploy/desktop/pack.sh", "test.sh", ".ci/run", ".ci/lint",
            "tests/Holdfast.EndToEnd/Upgrades/released.sh", "tests/Holdfast.EndToEnd/Packages/pack.sh",
        ],
        script => Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(Repository.Path(script)).HasFlag(UnixFileMode.UserExecute), script));

    private static IEnumerable<string> Matches(string folder, Regex pattern) =>
        from file in Repository.Files(folder, "*.cs")
        where !file.EndsWith("TidinessTests.cs", StringComparison.Ordinal)
        from line in File.ReadLines(file).Select((text, index) => (Text: text, Number: index + 1))
        where pattern.IsMatch(line.Text)
        select $"{Repository.Relative(file)}:{line.Number}";

    [GeneratedRegex(@"NotImplementedException|\bTODO\b|\bFIXME\b|\bHACK\b", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Unfinished();

    [GeneratedRegex(@"Thread\.Sleep\(|await Task\.Delay\((TimeSpan\.From|[0-9])", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex FixedSleep();

    [GeneratedRegex("#nullable disable", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex NullableOff();
}
