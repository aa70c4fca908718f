using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Disk;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Auditing;

/// <summary>
/// The file of what operators may have to account for: a JSON object a line. A thread of its own writes it, since a disk may take its time; what comes while too much
/// waits is left out, and the next line says how many. Thread-safe.
/// </summary>
internal sealed class AuditLog : IAccessLog, IDisposable
{
    /// <summary>The name that stands for standard output.</summary>
    public const string StandardOutput = "-";

    private const int MostWaiting = 10_000;

    /// <summary>From this size on the file gets <c>.1</c> to its name, in the place of the one before, and a new one begins.</summary>
    private const long MostBytes = 256L * 1024 * 1024;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly JsonWriterOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly string _path;
    private readonly BlockingCollection<(DateTimeOffset Time, AccessEvent Event)> _events = new(MostWaiting);
    private readonly Thread _thread;
    private readonly ILogger _log;
    private Stream _file;
    private int _missing;
    private bool _hasFailed;

    private AuditLog(string path, ILogger log)
    {
        _path = path;
        _log = log;
        _file = OpenFile();
        _thread = new Thread(Run) { Name = "audit log", IsBackground = true };
        _thread.Start();
    }

    /// <summary>Opens a file, to which it adds; null when no file is named.</summary>
    /// <param name="path">Its name, or <see cref="StandardOutput"/>.</param>
    /// <param name="log">Is told when it can't be written.</param>
    /// <exception cref="NodeStoppedException">It can't be opened.</exception>
    public static AuditLog? Open(string? path, ILogger log)
    {
        try
        {
            return path is null ? null : new AuditLog(path, log);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new NodeStoppedException($"can't write the audit log: {failure.Message}");
        }
    }

    /// <inheritdoc/>
    public void Note(AccessEvent happened)
    {
        if (_events.IsAddingCompleted || !_events.TryAdd((DateTimeOffset.UtcNow, happened)))
        {
            Interlocked.Increment(ref _missing);
        }
    }

    /// <summary>Writes what was noted.</summary>
    public void Dispose()
    {
        if (!_events.IsAddingCompleted)
        {
            _events.CompleteAdding();
            _thread.Join(Patience);
        }
    }

    private Stream OpenFile()
    {
        var own = new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.Read | FileShare.Delete };
        return _path == StandardOutput ? Console.OpenStandardOutput() : PrivateFiles.Open(_path, own);
    }

    private void Run()
    {
        foreach ((DateTimeOffset time, AccessEvent happened) in _events.GetConsumingEnumerable())
        {
            try
            {
                Write(time, happened);
                if (_events.Count == 0)
                {
                    _file.Flush();
                }

                _hasFailed = false;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                Interlocked.Increment(ref _missing);
                if (!_hasFailed)
                {
                    _log.AuditLogFailed(failure.Message);
                }

                _hasFailed = true;
            }
        }

        try
        {
            _file.Dispose();
        }
        catch (IOException failure)
        {
            _log.AuditLogFailed(failure.Message);
        }
    }

    // The old file stays open until the new one is, so that the next event can retry after a failure.
    private void Rotate()
    {
        if (File.Exists(_path))
        {
            File.Move(_path, _path + ".1", overwrite: true);
        }

        Stream next = OpenFile();
        using Stream old = _file;
        _file = next;
    }

    private void Write(DateTimeOffset time, AccessEvent happened)
    {
        if (_path != StandardOutput && _file.Length >= MostBytes)
        {
            Rotate();
        }

        var line = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(line, Plain);
        json.WriteStartObject();
        json.WriteString("time", time.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", System.Globalization.CultureInfo.InvariantCulture));
        json.WriteString("event", happened.Event);
        json.WriteString("user", happened.User);
        json.WriteString("from", happened.Caller?.Address);
        json.WriteString("protocol", happened.Caller?.Protocol);
        json.WriteString("by", happened.By.ToString().ToLowerInvariant());
        json.WriteString("what", happened.What);
        json.WriteString("outcome", happened.Outcome);
        int missing = Interlocked.Exchange(ref _missing, 0);
        if (missing > 0)
        {
            json.WriteNumber("missing_before", missing);
        }

        json.WriteEndObject();
        json.Flush();

        // JSON itself leaves bidirectional overrides as they are.
        _file.Write(Encoding.UTF8.GetBytes(SafeText.Escape(Encoding.UTF8.GetString(line.WrittenSpan)) + "\n"));
    }
}
