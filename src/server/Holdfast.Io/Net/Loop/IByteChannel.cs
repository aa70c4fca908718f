using Holdfast.Net.Tls;

namespace Holdfast.Net.Loop;

/// <summary>
/// Stands between a connection and its socket where bytes are not sent as they are, as with TLS. It may hold bytes in both directions: of those neither the
/// socket nor the connection's output tells.
/// </summary>
internal interface IByteChannel : IDisposable
{
    /// <summary>Whether it holds bytes for the handler, received before.</summary>
    bool HasInput { get; }

    /// <summary>Whether it holds bytes that the kernel has not taken.</summary>
    bool HasOutput { get; }

    /// <summary>What is known of the other side once the channel is open; null where that is nothing.</summary>
    TlsFacts? Facts { get; }

    /// <summary>Why it could not be opened; null when it could, or when nothing is known.</summary>
    string? Failure { get; }

    /// <summary>
    /// Takes the next step of what both sides say to each other first. Zero once that is over, or a negated error number: <see cref="Linux.Errno.Again"/>
    /// while more must come from the socket, <see cref="Linux.Errno.InProgress"/> while another thread works on it.
    /// </summary>
    /// <param name="fd">The socket.</param>
    /// <param name="worked">Runs on that thread when it is done: then this is to be called again.</param>
    int Open(int fd, Action worked);

    /// <summary>
    /// Bytes for the handler; 0 at the end of input; or a negated error number: <see cref="Linux.Errno.Again"/> while more must come from the socket first.
    /// </summary>
    int Receive(int fd, Memory<byte> buffer);

    /// <summary>How many of these bytes it took to send them, or a negated error number: <see cref="Linux.Errno.Again"/> while it holds too many.</summary>
    int Send(int fd, ReadOnlyMemory<byte> bytes);

    /// <summary>Sends what it holds, as far as the kernel takes it. Zero, or a negated error number.</summary>
    int Flush(int fd);

    /// <summary>Nothing more will be sent: it may have to say so, which <see cref="Flush"/> then sends.</summary>
    void EndOutput();
}
