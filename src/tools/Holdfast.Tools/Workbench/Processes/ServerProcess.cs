using System.Diagnostics;
using System.Text;

namespace Holdfast.Workbench.Processes;

/// <summary>A child process that runs until it is stopped, with its output in memory or in a file. Disposing kills it.</summary>
public sealed class ServerProcess : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly StringBuilder _output = new();
    private readonly Process _process;
    private readonly string? _logFile;

    /// <summary>Starts the process.</summary>
    /// <param name="command">What to run.</param>
    /// <param name="logFile">A file to append the output to; null keeps it in memory.</param>
    public ServerProcess(ProcessCommand command, string? logFile = null)
    {
        (Command, _logFile) = (command, logFile);
        _process = Process.Start(command.StartInfo())!;
        _process.OutputDataReceived += Record;
        _process.ErrorDataReceived += Record;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public ProcessCommand Command { get; }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    public int ExitCode => _process.ExitCode;

    /// <summary>Its standard output and standard error so far.</summary>
    public string Output
    {
        get
        {
            lock (_lock)
            {
                return _logFile is not null && File.Exists(_logFile) ? File.ReadAllText(_logFile) : _output.ToString();
            }
        }
    }

    public long ResidentBytes
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64;
        }
    }

    /// <summary>The end of its output.</summary>
    public string LastLines(int count) => string.Join('\n', Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).TakeLast(count));

    /// <summary>Waits until it has exited and all its output was read; returns its exit status.</summary>
    public async Task<int> WaitForExitAsync(CancellationToken cancellationToken)
    {
        await _process.WaitForExitAsync(cancellationToken);
        return _process.ExitCode;
    }

    /// <summary>Kills it as a crash would, if it still runs.</summary>
    public async Task KillAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill(Command.KillsChildren);
        }

        await _process.WaitForExitAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    private void Record(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is null)
        {
            return;
        }

        lock (_lock)
        {
            if (_logFile is null)
            {
                _output.Append(line.Data).Append('\n');
                return;
            }

            try
            {
                File.AppendAllText(_logFile, line.Data + '\n');
            }
            catch (IOException)
            {
                // The disk is full. An exception on this thread would end the program and leave its servers running.
            }
        }
    }
}
