namespace Holdfast.Transfer.Input;

/// <summary>
/// Standard input that an interrupt ends. The system's own reads of a terminal or a pipe go on until something comes; such a one is left
/// alone, which is right only because nobody reads on after an interrupt.
/// </summary>
internal sealed class InterruptibleStream(Stream inner, CancellationToken interrupted) : AsyncInputStream
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // A buffer of its own: what comes after the interrupt must not land in memory that others use by then.
        byte[] own = new byte[buffer.Length];
        int read = await inner.ReadAsync(own, CancellationToken.None).AsTask().WaitAsync(interrupted);
        own.AsSpan(0, read).CopyTo(buffer.Span);
        return read;
    }

    public override int Read(byte[] buffer, int offset, int count) => inner.Read(buffer, offset, count);
}
