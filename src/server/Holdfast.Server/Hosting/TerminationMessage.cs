namespace Holdfast.Server.Hosting;

/// <summary>The file that Kubernetes copies to a pod's status when its container exits.</summary>
internal static class TerminationMessage
{
    private const string FilePath = "/dev/termination-log";

    /// <summary>Says that the node was removed. The Helm chart scales a pod away only if its message has this prefix.</summary>
    public static void WriteRemoved(string reason)
    {
        try
        {
            using var file = new StreamWriter(new FileStream(FilePath, FileMode.Truncate, FileAccess.Write));
            file.Write($"removed: {reason}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The file exists only in Kubernetes, and the log has the same reason.
        }
    }
}
