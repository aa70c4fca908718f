namespace Holdfast.Rest.Tests.Hosting;

/// <summary>Locates files in the repository that the tests were built from.</summary>
internal static class Repository
{
    public static string PathOf(string relativePath)
    {
        string folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Holdfast.slnx")))
        {
            folder = Path.GetDirectoryName(folder) ?? throw new DirectoryNotFoundException("The tests run outside the repository.");
        }

        return Path.Combine(folder, relativePath);
    }
}
