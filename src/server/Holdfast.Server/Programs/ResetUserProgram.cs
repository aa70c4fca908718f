using Holdfast.Disk;
using Holdfast.Primitives;
using Holdfast.Server.Users;

namespace Holdfast.Server;

/// <summary>Lets somebody back in who has lost all secrets that may change users.</summary>
public static class ResetUserProgram
{
    /// <summary>Gives the exit status: 0 done, 1 refused or failed. The user's new secret goes to <paramref name="output"/>, and nothing else.</summary>
    public static int Run(string directory, string user, TextWriter output, TextWriter error)
    {
        try
        {
            if (!File.Exists(Path.Combine(directory, "manifest")))
            {
                throw new IOException($"{directory} is not the data directory of a node");
            }

            using var disk = new RealDisk(directory);
            output.WriteLine(ResetFile.Write(directory, user));
            error.WriteLine(
                $"start the node to finish the reset: user '{user}' will have full access, and the secret above will be its only secret");
            return 0;
        }
        catch (DiskException locked) when (locked.Fault == DiskFault.Locked)
        {
            error.WriteLine($"holdfast user reset: {locked.Message}; stop the node first");
        }
        catch (Exception failure) when (failure is DiskException or IOException or UnauthorizedAccessException)
        {
            error.WriteLine($"holdfast user reset: {failure.Message}");
        }

        return 1;
    }
}
