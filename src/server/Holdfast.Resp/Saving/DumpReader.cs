using System.Buffers;
using System.Text;
using System.Threading.Channels;
using Holdfast.Access;
using Holdfast.Primitives;

namespace Holdfast.Resp.Saving;

/// <summary>Runs the transfer of SYNC in a session of its own, which outlives the client that sent BGSAVE.</summary>
internal sealed class DumpReader(RespServer server, Action<Action> post) : IRespOutput, IDisposable
{
    private readonly Channel<byte[]> _chunks = Channel.CreateUnbounded<byte[]>();
    private readonly ArrayBufferWriter<byte> _written = new();
    private RespSession? _session;
    private long _queuedBytes;
    private long _totalBytes;

    /// <summary>How many writes the node had applied when the transfer began.</summary>
    public long AppliedWrites { get; private set; }

    /// <inheritdoc/>
    public IBufferWriter<byte> Writer => _written;

    /// <inheritdoc/>
    public long UnsentBytes => _queuedBytes + _written.WrittenCount;

    /// <inheritdoc/>
    public long WrittenBytes => _totalBytes + _written.WrittenCount;

    /// <summary>The RDB file. The transfer waits while the caller is behind. Any thread may call this, once.</summary>
    /// <exception cref="IOException">The transfer failed.</exception>
    public async IAsyncEnumerable<byte[]> ReadAsync()
    {
        Post(Begin);
        await foreach (byte[] chunk in _chunks.Reader.ReadAllAsync())
        {
            yield return chunk;
            Post(() => Release(chunk.Length));
        }
    }

    /// <summary>Ends the transfer. Thread-safe.</summary>
    public void Dispose() => Post(() => _session?.Dispose());

    /// <inheritdoc/>
    public void Changed()
    {
        if (_written.WrittenCount > 0)
        {
            _queuedBytes += _written.WrittenCount;
            _totalBytes += _written.WrittenCount;
            _chunks.Writer.TryWrite(_written.WrittenSpan.ToArray());
            _written.ResetWrittenCount();
        }

        if (_session is { IsIdle: true, Client.Transfer: var transfer })
        {
            _chunks.Writer.TryComplete(transfer is { Failed: false } ? null
                : new IOException(transfer is null ? "the node is not ready" : Encoding.UTF8.GetString(transfer.Error)));
        }
    }

    /// <inheritdoc/>
    public void RequestClose() => _chunks.Writer.TryComplete(new IOException("the transfer was aborted"));

    /// <inheritdoc/>
    public void Fail(Exception failure) => _chunks.Writer.TryComplete(failure);

    /// <inheritdoc/>
    public void Post(Action work) => post(() =>
    {
        try
        {
            work();
        }
        catch (Exception failure) when (failure is not EngineFailedException)
        {
            Fail(failure);
        }
    });

    private void Begin()
    {
        // The file has all keys, whatever the rights of the user who asked for it.
        var caller = new Caller("save", IsLocal: true, "redis");
        AppliedWrites = server.Identity.Memory?.AppliedWrites ?? 0;
        _session = new RespSession(
            new RespOptions().Within(server.Budget), server, this, caller, server.Identity.Address, AccessControl.Open.Begin(caller));
        _session.StartSave();
    }

    private void Release(int bytes)
    {
        _queuedBytes -= bytes;
        if (_queuedBytes == 0 && _session is { Context.IsOpen: true })
        {
            _session.OnDrained();
        }
    }
}
