namespace Holdfast.Cli.Tests.Support;

/// <summary>A page of the manual that a test generates.</summary>
internal static class GeneratedPage
{
    /// <summary>Fails if the page differs from the text. With HOLDFAST_REWRITE=1, rewrites the page first.</summary>
    public static void AssertCurrent(string page, string text, string regenerate)
    {
        string path = Path.Combine(FindRoot(), page);
        if (Environment.GetEnvironmentVariable("HOLDFAST_REWRITE") == "1")
        {
            File.WriteAllText(path, text);
        }

        Assert.True(File.ReadAllText(path).ReplaceLineEndings("\n") == text, $"{page} is out of date. Run: {regenerate}");
    }

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Holdfast.slnx")))
        {
            folder = folder.Parent ?? throw new DirectoryNotFoundException("The tests must run inside the repository.");
        }

        return folder.FullName;
    }
}
