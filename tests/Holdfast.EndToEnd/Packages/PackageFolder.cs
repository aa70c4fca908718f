using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Packages;

/// <summary>The packages, made once, in a folder that is the only source of packages for what runs in it.</summary>
[CollectionDefinition(nameof(PackageFolder))]
public sealed class PackageFolder : IAsyncLifetime, IDisposable, ICollectionFixture<PackageFolder>
{
    /// <summary>A compiler starts anew here, and may share the processors with others.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromMinutes(10);

    private static readonly string[] Quick = ["-p:RunAnalyzers=false", "-p:PublishReadyToRun=false"];

    private const string Sources = """
        <configuration>
          <config><add key="globalPackagesFolder" value="cache" /></config>
          <packageSources><clear /><add key="here" value="packages" /></packageSources>
        </configuration>
        """;

    private readonly TemporaryFolder _folder = new();

    /// <summary>A file or folder in it.</summary>
    public string this[string name] => _folder[name];

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_folder["nuget.config"], Sources);
        string[] command = ["RUNTIMES=linux-x64", "COMPRESSION=1", Path.Combine(Repository.Root, "pack.sh"), _folder["packages"], .. Quick];
        (await Tool.RunAsync("env", command, patience: Bound)).Succeeded();
    }

    /// <summary>Builds the x64 archive with the JIT compiler, as the ARM64 archive has it, in the folder <c>jit-packages</c>.</summary>
    public async Task PackWithJitAsync()
    {
        string script = Path.Combine(Repository.Root, "deploy", "linux", "pack.sh");
        string[] command = ["NATIVE=0", "COMPRESSION=1", script, _folder["jit-packages"], "linux-x64", .. Quick];
        (await Tool.RunAsync("env", command, patience: Bound)).Succeeded();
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
