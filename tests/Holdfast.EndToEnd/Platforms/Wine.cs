using System.IO.Compression;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Packages;

namespace Holdfast.EndToEnd.Platforms;

/// <summary>A Wine prefix with its own server, in which the Windows archive is unpacked.</summary>
public sealed class Wine(PackageFolder packages) : IAsyncLifetime, IDisposable
{
    internal const string Loader = "wine64";
    internal const string Server = "wineserver";

    /// <summary>Without it, the archive is not built.</summary>
    internal const string Zip = "zip";

    private static readonly TimeSpan SetupTimeout = TimeSpan.FromMinutes(5);

    private readonly TemporaryFolder _folder = new();

    /// <summary>A script that replaces itself with holdfast.exe, so that signals reach the program.</summary>
    internal string Program => _folder["holdfast"];

    private static bool IsInstalled => Tool.Has(Loader) && Tool.Has(Server) && Tool.Has(Zip);

    // With write-xor-execute protection, .NET can crash under Wine when it frees a dynamic method.
    private string Variables => $"""
        export DOTNET_EnableWriteXorExecute=0
        export HOME='{_folder.Path}' WINEPREFIX='{_folder["prefix"]}' WINEDEBUG=-all LC_ALL=C.UTF-8
        unset DISPLAY WAYLAND_DISPLAY
        """;

    public async Task InitializeAsync()
    {
        if (!IsInstalled)
        {
            return;
        }

        string archive = Assert.Single(Directory.GetFiles(packages["jit-packages"], "holdfast-*-win-x64.zip"));
        await ZipFile.ExtractToDirectoryAsync(archive, _folder["my programs"]);
        string executable = Path.Combine(Assert.Single(Directory.GetDirectories(_folder["my programs"])), "holdfast.exe");
        await File.WriteAllTextAsync(Program, $"#!/bin/sh\n{Variables}\nexec {Loader} '{executable}' \"$@\"\n");
        (await RunAsync("chmod +x holdfast && mkdir prefix")).Succeeded();
        await StartServerAsync();
    }

    public Task DisposeAsync() => IsInstalled ? StopServerAsync() : Task.CompletedTask;

    public void Dispose() => _folder.Dispose();

    /// <summary>The Windows name of an absolute path.</summary>
    internal static string PathOf(string path) => "Z:" + path.Replace('/', '\\');

    /// <summary>Closes all sockets. The server owns them, and sometimes keeps those of a killed process open.</summary>
    internal async Task RestartServerAsync()
    {
        await StopServerAsync();
        await StartServerAsync();
    }

    // Wine's services keep the output of the first program open, so they start here, with a file instead of a test's pipe.
    // The overrides keep Wine from downloading Mono and Gecko. Wine 8 imitates Windows 7 by default.
    private async Task StartServerAsync() => (await RunAsync($"""
        export WINEDLLOVERRIDES=mscoree,mshtml,winemenubuilder.exe=
        ({Server} -p && {Loader} winecfg -v win10) >setup.log 2>&1 </dev/null && exit
        cat setup.log
        exit 1
        """)).Succeeded();

    private Task<Ended> StopServerAsync() => RunAsync($"{Server} -k; {Server} -w");

    private Task<Ended> RunAsync(string script) =>
        Tool.RunAsync("sh", ["-c", $"{Variables}\n{script}"], folder: _folder.Path, patience: SetupTimeout);
}
