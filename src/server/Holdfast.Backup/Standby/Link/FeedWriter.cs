using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Standby.Link;

/// <summary>The kinds of frames of a <see cref="FeedWriter"/>. The numbers are on the wire: never change or reuse one.</summary>
internal enum FeedFrame : byte
{
    /// <summary>The primary is still working.</summary>
    Alive = 0,

    /// <summary>A data file of a backup.</summary>
    File = 1,

    /// <summary>The <see cref="FeedReply"/>, which ends the reply.</summary>
    Reply = 2,

    /// <summary>A <see cref="SiteRefusal"/>, which ends the reply.</summary>
    Refusal = 3,
}

/// <summary>
/// Writes the reply to a <see cref="FeedRequest"/> as frames (little-endian). Thread-safe.
/// <code>kind u8, length of the name u16, length of the content u32, name, content</code>
/// </summary>
public sealed class FeedWriter(Stream output, TimeProvider clock) : IFileSink, IDisposable
{
    internal const int HeadBytes = sizeof(byte) + sizeof(ushort) + sizeof(int);

    private static readonly TimeSpan AliveInterval = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _turn = new(1);

    /// <inheritdoc/>
    public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) =>
        WriteAsync(FeedFrame.File, name, content, cancellation);

    /// <summary>Waits for the read that writes its files here, and then writes its reply or its refusal.</summary>
    public async Task CompleteAsync(Task<FeedReply> read, CancellationToken cancellation)
    {
        try
        {
            while (!read.IsCompleted)
            {
                await ((Task)read).WaitAsync(AliveInterval, clock, cancellation).ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
                await (read.IsCompleted ? Task.CompletedTask : WriteAsync(FeedFrame.Alive, "", default, cancellation));
            }

            byte[] reply = JsonSerializer.SerializeToUtf8Bytes(await read, SiteJson.Default.FeedReply);
            await WriteAsync(FeedFrame.Reply, "", reply, cancellation);
        }
        catch (Cluster.BackupRefusedException refused)
        {
            byte[] refusal = JsonSerializer.SerializeToUtf8Bytes(
                new SiteRefusal(refused.Fault.Code.Name(), refused.Message), SiteJson.Default.SiteRefusal);
            await WriteAsync(FeedFrame.Refusal, "", refusal, cancellation);
        }
        finally
        {
            // After a disconnect, the read must stop writing before the stream is reused.
            await Task.WhenAny(read);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private async Task WriteAsync(FeedFrame kind, string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        // The server buffers all of one write, however slow the standby is.
        const int ChunkBytes = 64 << 10;
        byte[] head = [(byte)kind, 0, 0, 0, 0, 0, 0, .. Encoding.UTF8.GetBytes(name)];
        BinaryPrimitives.WriteUInt16LittleEndian(head.AsSpan(1), (ushort)(head.Length - HeadBytes));
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(1 + sizeof(ushort)), content.Length);
        await _turn.WaitAsync(cancellation);
        try
        {
            await output.WriteAsync(head, cancellation);
            for (int at = 0; at < content.Length; at += ChunkBytes)
            {
                await output.WriteAsync(content.Slice(at, Math.Min(ChunkBytes, content.Length - at)), cancellation);
            }
        }
        finally
        {
            _turn.Release();
        }
    }
}
