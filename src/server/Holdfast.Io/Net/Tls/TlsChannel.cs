using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Net.Linux;
using Holdfast.Net.Loop;
using Holdfast.Primitives;

namespace Holdfast.Net.Tls;

/// <summary>
/// TLS by <see cref="SslStream"/> for a connection on the loop. The steps of its handshake run on <see cref="HandshakeWorkers"/>; after that the loop's thread
/// alone uses it. An idle connection holds no buffers.
/// </summary>
internal sealed class TlsChannel : IByteChannel, IThreadPoolWorkItem
{
    /// <summary>As many encrypted bytes may wait for the kernel.</summary>
    private const int MostHeldBytes = 128 * 1024;

    private const byte HandshakeRecord = 0x16;

    private const int Idle = 0;
    private const int Working = 1;
    private const int Abandoned = 2;

    private readonly TlsIdentity _identity;
    private readonly bool _isAccepting;
    private readonly bool _isUrgent;
    private readonly Func<SslStream, Task> _authenticate;
    private readonly CipherStream _cipher = new();
    private readonly SslStream _ssl;
    private Task? _handshake;
    private Action? _worked;
    private int _received;
    private int _state;
    private string? _problem;
    private bool _isConfirmed;
    private bool _isEnded;

    /// <summary>Completes when there is something to read, or the end, or a failure.</summary>
    private ValueTask<int> _ready;

    /// <param name="identity">Whom this side shows and believes.</param>
    /// <param name="isAccepting">Whether the other side has connected to this one.</param>
    /// <param name="isUrgent">Whether another node is at the other side.</param>
    /// <param name="authenticate">Begins the handshake.</param>
    internal TlsChannel(TlsIdentity identity, bool isAccepting, bool isUrgent, Func<SslStream, Task> authenticate)
    {
        _identity = identity;
        _isAccepting = isAccepting;
        _isUrgent = isUrgent;
        _authenticate = authenticate;
        _ssl = new SslStream(_cipher, leaveInnerStreamOpen: false, Judge);
    }

    public TlsFacts? Facts { get; private set; }

    public bool HasInput => Facts is not null && !_isEnded && _ready.IsCompleted;

    public bool HasOutput => _cipher.Held > 0;

    public string? Failure { get; private set; }

    /// <summary>Whether the other side has said anything of TLS: whoever answers a handshake with silence or an alert doesn't speak it, or not with us.</summary>
    internal bool HasAnswered { get; private set; }

    public int Open(int fd, Action worked)
    {
        int flushed = _cipher.Flush(fd);
        if (flushed < 0)
        {
            return flushed;
        }

        if (_isAccepting)
        {
            // Up to its first read it computes nothing, and what it reads is there.
            _handshake ??= _authenticate(_ssl);
        }

        if (_handshake is { IsCompleted: true })
        {
            return FinishHandshake();
        }

        if (_handshake is not null)
        {
            _received = _cipher.Receive(fd);
            if (_received < 0)
            {
                return _received;
            }

            HasAnswered |= _received > 0 && _cipher.First == HandshakeRecord;
        }

        _worked = worked;
        Volatile.Write(ref _state, Working);
        HandshakeWorkers.Shared.Add(this, _isUrgent);
        return -Errno.InProgress;
    }

    public int Receive(int fd, Memory<byte> buffer)
    {
        try
        {
            while (!_ready.IsCompleted)
            {
                int received = _cipher.Receive(fd);
                if (received < 0)
                {
                    return received;
                }

                _cipher.Complete(received);
            }

            Finished(_ready);
            int count = Finished(_ssl.ReadAsync(buffer));
            _isEnded = count == 0;
            Await();
            return count;
        }
        catch (IOException)
        {
            _isEnded = true;
            return -Errno.Protocol;
        }
    }

    public int Send(int fd, ReadOnlyMemory<byte> bytes)
    {
        if (_cipher.Held >= MostHeldBytes)
        {
            int flushed = _cipher.Flush(fd);
            if (flushed < 0 || _cipher.Held >= MostHeldBytes)
            {
                return flushed < 0 ? flushed : -Errno.Again;
            }
        }

        ReadOnlyMemory<byte> taken = bytes[..Math.Min(bytes.Length, MostHeldBytes)];
        try
        {
            _ssl.Write(taken.Span);
            return taken.Length;
        }
        catch (IOException)
        {
            return -Errno.Protocol;
        }
    }

    public int Flush(int fd) => _cipher.Flush(fd);

    public void EndOutput()
    {
        if (Facts is not null)
        {
            // Without this the other side could not tell the end from a connection that somebody cut.
            _ = _ssl.ShutdownAsync();
        }
    }

    public void Dispose()
    {
        if (Interlocked.CompareExchange(ref _state, Abandoned, Working) == Working)
        {
            // Who works on it frees it.
            return;
        }

        if (_handshake is { IsCompleted: false })
        {
            // It ends by exceptions, which take long where many are left half done at once.
            _state = Abandoned;
            HandshakeWorkers.Shared.Add(this, _isUrgent);
        }
        else
        {
            Free();
        }
    }

    /// <summary>One step of the handshake: begins it, or goes on with what came.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        if (Volatile.Read(ref _state) == Working)
        {
            if (_handshake is null)
            {
                _handshake = _authenticate(_ssl);
            }
            else
            {
                _cipher.Complete(_received);
            }
        }

        if (Interlocked.CompareExchange(ref _state, Idle, Working) == Working)
        {
            _worked!();
        }
        else
        {
            Free();
        }
    }

    /// <summary>Gives the connection to a transport that runs on other threads. The loop doesn't use this channel any more.</summary>
    /// <param name="transport">What receives and sends from now on.</param>
    /// <param name="seen">What the loop has read and nobody has consumed.</param>
    internal SecuredStream MoveTo(Stream transport, byte[] seen)
    {
        _cipher.MoveTo(transport);
        return new SecuredStream(_ssl, _ready, seen);
    }

#pragma warning disable VSTHRD002, CA2012 // nothing waits: reads go on within Complete, on this thread
    private static int Finished(ValueTask<int> read)
    {
        Invariant.Require(read.IsCompleted, "what is buffered is read at once");
        return read.GetAwaiter().GetResult();
    }

    private void Await()
    {
        if (!_isEnded)
        {
            _ready = _ssl.ReadAsync(Memory<byte>.Empty);
        }
    }
#pragma warning restore VSTHRD002, CA2012

    private int FinishHandshake()
    {
        if (!_handshake!.IsCompletedSuccessfully)
        {
            Exception? failure = _handshake.Exception?.InnerException;
            Failure = failure is AuthenticationException { InnerException: { } cause } ? $"{failure.Message} {cause.Message}" : failure?.Message ?? "the handshake was aborted";
            return -Errno.Protocol;
        }

        byte[] hash = _isAccepting ? _identity.Hash : SHA256.HashData(_ssl.RemoteCertificate!.GetRawCertData());
        Facts = new TlsFacts(hash, _isConfirmed ? (X509Certificate2?)_ssl.RemoteCertificate : null, _problem);
        _cipher.WaitsOnEmptyReads = true;
        Await();
        return 0;
    }

    private void Free()
    {
        if (_cipher.IsReading)
        {
            // Else the stream would keep its buffer.
            _cipher.Complete(0);
        }

        _ = _handshake?.Exception;
        _ssl.Dispose();
    }

    /// <summary>Lets everybody in and notes what is wrong: then a client can be told in its own protocol, which says more than an alert.</summary>
    private bool Judge(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is null || !_identity.HasAuthorities)
        {
            return true;
        }

        _isConfirmed = (errors & SslPolicyErrors.RemoteCertificateChainErrors) == SslPolicyErrors.None;
        _problem = _isConfirmed ? null
            : $"{certificate.Subject}: {string.Join("; ", chain?.ChainStatus.Select(status => status.StatusInformation.Trim()).Distinct() ?? [])}";
        return true;
    }
}
