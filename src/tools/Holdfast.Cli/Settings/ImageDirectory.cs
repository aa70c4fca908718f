using Holdfast.Cli.Hosting;

namespace Holdfast.Cli.Settings;

/// <summary>Chooses between the data directory of the container image and the <c>dir</c> of a redis.conf.</summary>
internal static class ImageDirectory
{
    /// <summary>The value of <c>HOLDFAST_DATA</c> in the image.</summary>
    public const string Default = "/data";

    private static readonly string[] DataFolders = ["log", "snapshots"];

    /// <summary>Whether the node uses <paramref name="configured"/>. It stays in the image's directory if it has data there.</summary>
    /// <exception cref="UsageException">Both hold data, so either choice could hide the right one.</exception>
    public static bool YieldsTo(string configured, string image = Default)
    {
        if (!MayHoldData(image))
        {
            return true;
        }

        if (configured.Length > 0 && Path.GetRelativePath(image, configured) != "." && File.Exists(Path.Combine(configured, "manifest")))
        {
            throw new UsageException($"both {image} and {configured}, the 'dir' of the Redis configuration, hold data; choose with --data");
        }

        return false;
    }

    // A directory that has lost its manifest, or can't be read, must fail the start instead of being passed over.
    private static bool MayHoldData(string directory)
    {
        try
        {
            return Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any(static path =>
                Path.GetFileName(path) is var name && (name == "manifest" || (DataFolders.Contains(name) && HasFiles(path))));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    private static bool HasFiles(string path) =>
        Directory.Exists(path) && Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories).Any();
}
