using Holdfast.Disk.Portable;

namespace Holdfast.Disk;

/// <summary>On Windows, virus scanners, indexers and sync clients open files for a moment without sharing them.</summary>
public static class BusyFiles
{
    private const int MaxAttempts = 100;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Runs an operation on a file, and repeats it for about two seconds while another program holds the file.</summary>
    public static T Retry<T>(Func<T> operation)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return operation();
            }
            catch (Exception error) when (attempt < MaxAttempts && WindowsFiles.IsBusy(error.HResult))
            {
                Thread.Sleep(RetryInterval);
            }
        }
    }

    /// <inheritdoc cref="Retry{T}"/>
    public static void Retry(Action operation) => Retry(() =>
    {
        operation();
        return true;
    });
}
