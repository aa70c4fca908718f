namespace Holdfast.Aspire.Tests;

/// <summary>While it lasts, what this process starts finds no container engine to ask, and keeps its notes in a folder of the test.</summary>
internal sealed class OwnSurroundings : IDisposable
{
    private readonly string? _path = Environment.GetEnvironmentVariable("PATH");
    private readonly string? _home = Environment.GetEnvironmentVariable("HOME");

    public OwnSurroundings(string folder)
    {
        Environment.SetEnvironmentVariable("PATH", folder);
        Environment.SetEnvironmentVariable("HOME", folder);
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable("PATH", _path);
        Environment.SetEnvironmentVariable("HOME", _home);
    }
}
