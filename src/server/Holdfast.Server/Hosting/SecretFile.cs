using System.Security.Cryptography;
using Holdfast.Disk;
using Holdfast.Net.Peers;
using Holdfast.Runtime;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Hosting;

/// <summary>The file with the cluster's secret: a line, or two while it is being changed.</summary>
internal static class SecretFile
{
    /// <summary>Secret scanners find it by this where it must not be.</summary>
    private const string Prefix = "hf_cluster_";

    private const int SecretBytes = 32;
    private const int LeastLength = 32;

    /// <summary>Reads the secret; null when the options name no file.</summary>
    /// <param name="options">Where the file is.</param>
    /// <param name="makes">Whether a missing file is made. Who comes to a cluster that has a secret must be given that.</param>
    /// <param name="log">Is told what is left to do.</param>
    /// <exception cref="NodeStoppedException">There is none, or it can't be used.</exception>
    public static ClusterSecret? Read(FrontOptions options, bool makes, ILogger log)
    {
        if (options.ClusterSecretFile is not { } path)
        {
            return null;
        }

        try
        {
            if (makes && !File.Exists(path) && TryMake(path) && !options.SecretWaitsForUsers)
            {
                log.ClusterSecretCreated(path);
            }

            if (options.ClusterSecretOptional)
            {
                log.ClusterSecretOptional();
            }

            string[] lines = [.. File.ReadLines(path).Select(line => line.Trim()).Where(line => line.Length > 0).Take(3)];
            return lines.Length is 1 or 2 && Array.TrueForAll(lines, line => line.Length >= LeastLength)
                ? new ClusterSecret(lines[0], lines.ElementAtOrDefault(1)) { IsOptional = options.ClusterSecretOptional || options.SecretWaitsForUsers }
                : throw new NodeStoppedException(
                    $"{path} is not a valid cluster secret: it must have one line of at least {LeastLength} characters, or two such "
                    + $"lines during a rotation");
        }
        catch (FileNotFoundException)
        {
            throw new NodeStoppedException($"the cluster secret file is missing: copy it from another node to {path}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new NodeStoppedException($"can't read the cluster secret: {failure.Message}");
        }
    }

    /// <summary>Nodes that start at once with the same file must all get the same secret: it appears whole, and is never replaced.</summary>
    private static bool TryMake(string path)
    {
        string draft = $"{path}.{Guid.NewGuid():N}";
        var owned = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };

        // The file may be the first one in a new data directory.
        PrivateFiles.CreateFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        using (var file = new StreamWriter(PrivateFiles.Open(draft, owned)) { NewLine = "\n" })
        {
            file.WriteLine(Prefix + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(SecretBytes)));
            file.Flush();
            Durability.Sync((FileStream)file.BaseStream);
        }

        try
        {
            ExclusiveMove.Run(draft, path);
            return true;
        }
        catch (IOException) when (File.Exists(path))
        {
            File.Delete(draft);
            return false;
        }
    }
}
