namespace Holdfast.Transfer.Input;

/// <summary>Opens the files that people name.</summary>
internal static class InputFile
{
    /// <exception cref="IOException">It can't be read; the message says why.</exception>
    public static FileStream Open(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0, useAsync: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            string why = exception is FileNotFoundException or DirectoryNotFoundException ? "there is no such file"
                : Directory.Exists(path) ? "it is a folder"
                : exception is UnauthorizedAccessException ? "permission denied"
                : exception.Message;
            throw new IOException($"can't read {path}: {why}", exception);
        }
    }
}
