using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Packages;

/// <summary>The packages, made once, in a folder that is the only source of packages for what runs in it.</summary>
[CollectionDefinition(nameof(PackageFolder))]
public sealed class PackageFolder : IAsyncLifetime, IDisposable, ICollectionFixture<PackageFolder>
{
    /// <summary>A compiler starts anew here, and may share the processors with others.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(15);

    private const string Sources = """
        <configuration>
          <config><add key="globalPackagesFolder" value="cache" /></config>
          <packageSources><clear /><add key="here" value="packages" /></packageSources>
        </configuration>
        """;

    private readonly TemporaryFolder _folder = new();

    /// <summary>A file or folder in it.</summary>
    public string this[string name] => _folder[name];

    /// <summary>Provides the folders <c>packages</c> and <c>jit-packages</c>. Builds them unless test.sh has done so.</summary>
    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_folder["nuget.config"], Sources);
        if (Environment.GetEnvironmentVariable("HOLDFAST_TEST_PACKAGES") is { } built)
        {
            (await Tool.RunAsync("cp", ["-r", Path.Combine(built, "packages"), Path.Combine(built, "jit-packages"), _folder.Path]))
                .Succeeded();
        }
        else
        {
            string script = Path.Combine(Repository.Root, "tests", "Holdfast.EndToEnd", "Packages", "pack.sh");
            (await Tool.RunAsync(script, [_folder.Path], patience: Bound)).Succeeded();
        }
    }

    /// <summary>Makes a folder in it.</summary>
    public string Make(string name) => Directory.CreateDirectory(_folder[name]).FullName;

    /// <summary>Installs the program as a tool, in the folder <c>tools</c>.</summary>
    public async Task InstallToolAsync()
    {
        if (!Directory.Exists(_folder["tools"]))
        {
            await DotnetAsync(".", "tool", "install", "Holdfast", "--tool-path", "tools");
        }
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _folder.Dispose();

    /// <summary>Runs a command of the SDK in a folder here, as somebody without the sources does.</summary>
    internal async Task DotnetAsync(string folder, params string[] arguments) =>
        (await Tool.RunAsync("dotnet", arguments, folder: _folder[folder], patience: Bound)).Succeeded();
}
