using Holdfast.EndToEnd.Harness;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Platforms;

/// <summary>The end-to-end tests that run on Windows and macOS too. tests/Portable.runsettings names this class.</summary>
[Trait("Tier", "Extended")]
public sealed class ThisPlatformTests(ITestOutputHelper output)
{
    private readonly PlatformChecks _checks = new(Repository.Program, static path => path, output);

    [Fact]
    public Task Acknowledged_writes_survive_a_kill_of_all_nodes_and_are_restored_from_a_backup() => _checks.KillAndRestoreAsync(nodes: 3);

    [Fact]
    public Task A_data_directory_from_Linux_opens() => _checks.OpenOldDirectoryAsync();
}
