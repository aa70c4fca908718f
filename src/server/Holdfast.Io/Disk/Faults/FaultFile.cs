using Holdfast.Primitives;

namespace Holdfast.Disk.Faults;

/// <summary>The file that says what is wrong with a disk, looked at again and again. Without the file nothing is. Thread-safe.</summary>
internal sealed class FaultFile : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(20);

    private readonly object _changed = new();
    private readonly string _path;
    private readonly Action<string> _say;
    private readonly Thread _thread;
    private DiskFaults _now = DiskFaults.None;
    private string _text = "";
    private bool _isDisposed;

    /// <exception cref="DiskException">The file can't be read, or has a line that is no fault.</exception>
    public FaultFile(string path, Action<string> say)
    {
        _path = Path.GetFullPath(path);
        _say = say;
        try
        {
            _text = Read();
            _now = DiskFaults.Parse(_text);
        }
        catch (Exception failure) when (IsOfFile(failure))
        {
            throw new DiskException(DiskFault.Failed, $"--disk-faults {_path}: {failure.Message}", failure);
        }

        say($"injecting disk faults from {_path} (for tests only): the disk {_now}");
        _thread = new Thread(Run) { Name = "disk faults", IsBackground = true };
        _thread.Start();
    }

    /// <summary>What is wrong, once the disk doesn't hang.</summary>
    public DiskFaults Pass()
    {
        lock (_changed)
        {
            while (_now.Hangs && !_isDisposed)
            {
                Monitor.Wait(_changed);
            }

            return _now;
        }
    }

    /// <summary>What is wrong, for what a disk that hangs still answers.</summary>
    public DiskFaults Now => Volatile.Read(ref _now);

    /// <summary>Ends what hangs, too.</summary>
    public void Dispose()
    {
        lock (_changed)
        {
            _isDisposed = true;
            Monitor.PulseAll(_changed);
        }

        _thread.Join();
    }

    private static bool IsOfFile(Exception failure) => failure is IOException or UnauthorizedAccessException or FormatException;

    private void Run()
    {
        lock (_changed)
        {
            while (!_isDisposed)
            {
                Monitor.Wait(_changed, Period);
                Look();
            }
        }
    }

    private void Look()
    {
        try
        {
            string text = Read();
            if (text == _text)
            {
                return;
            }

            _text = text;
            _now = DiskFaults.Parse(text);
            _say($"the injected disk faults changed: the disk {_now}");
            Monitor.PulseAll(_changed);
        }
        catch (Exception failure) when (IsOfFile(failure))
        {
            _say($"can't apply the disk faults in {_path} ({failure.Message}), so the disk still {_now}");
        }
    }

    private string Read() => File.Exists(_path) ? File.ReadAllText(_path) : "";
}
