using System.Runtime.InteropServices;
using System.Text;

namespace Holdfast.Cli.Hosting;

/// <summary>Makes a Windows console understand UTF-8 and escape sequences. Disposing restores its settings.</summary>
internal sealed partial class WindowsConsole : IDisposable
{
    private const int StandardOutput = -11;
    private const int StandardError = -12;
    private const uint VirtualTerminalProcessing = 4;

    private readonly nint _screen;
    private readonly uint _mode;
    private readonly Encoding _encoding = Console.OutputEncoding;

    private WindowsConsole(nint screen, uint mode)
    {
        (_screen, _mode) = (screen, mode);
        _ = SetConsoleMode(screen, mode | VirtualTerminalProcessing);
        Console.OutputEncoding = Encoding.UTF8;
    }

    /// <summary>Whether the process is killed as soon as its handler for a closed terminal returns.</summary>
    public static bool KillsOnClose => OperatingSystem.IsWindows();

    /// <summary>Changes the settings; null on other systems, and if the output goes to no console.</summary>
    public static WindowsConsole? SetUp()
    {
        if (!OperatingSystem.IsWindows())
        {
            return null;
        }

        nint screen = GetStdHandle(Console.IsOutputRedirected ? StandardError : StandardOutput);
        if (GetConsoleMode(screen, out uint mode) != 0)
        {
            return new WindowsConsole(screen, mode);
        }

        // Files and pipes would get a legacy code page, which lacks most characters.
        Console.SetOut(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
        Console.SetError(new StreamWriter(Console.OpenStandardError()) { AutoFlush = true });
        return null;
    }

    public void Dispose()
    {
        // The console may have been closed.
        if (SetConsoleMode(_screen, _mode) != 0)
        {
            Console.OutputEncoding = _encoding;
        }
    }

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial nint GetStdHandle(int stream);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetConsoleMode(nint console, out uint mode);

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int SetConsoleMode(nint console, uint mode);
}
