using System.Text;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>Stored bytes on their way to a terminal, which would act on control characters. Pipes and files get the exact bytes.</summary>
internal sealed class TerminalStream(Stream terminal) : Stream
{
    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override void Write(byte[] buffer, int offset, int count) =>
        terminal.Write(Encoding.UTF8.GetBytes(PlainText.Of(buffer.AsSpan(offset, count), keep: "\t\n\\")));

    public override void Flush() => terminal.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
