using System.Net;
using Holdfast.Access;
using Holdfast.Rest.Sessions;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Rest.Logins;

/// <summary>
/// For whom the calls of a connection ask. While they bring the same credentials that is one login, as it would be over the other protocols: it is told of
/// once, and the connection counts as one of the user's. Thread-safe, since HTTP/2 has many calls at once.
/// </summary>
internal sealed class ConnectionUser
{
    private readonly Lock _lock = new();
    private readonly AccessControl _access;
    private readonly BrowserSessions _sessions;
    private Credentials _credentials;
    private Login? _login;
    private UserMeter _connectedAs = UserMeter.Unlimited;
    private bool _isClosed;

    private ConnectionUser(AccessControl access, BrowserSessions sessions, ConnectionInfo connection, string? keyspace)
    {
        _access = access;
        _sessions = sessions;
        IPAddress? address = connection.RemoteIpAddress;
        address = address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
        Caller = Caller.Of(address is null ? null : new IPEndPoint(address, connection.RemotePort), "http", connection.ClientCertificate);
        Caller = Caller with { Keyspace = keyspace };
    }

    /// <summary>Where the calls come from.</summary>
    public Caller Caller { get; }

    /// <summary>That of the connection that a call came on. Its etcd calls have their own, since a keyspace has users too.</summary>
    public static ConnectionUser Of(HttpContext http, AccessControl access, BrowserSessions sessions, string? keyspace = null)
    {
        Type item = keyspace is null ? typeof(ConnectionUser) : typeof(TokenLogins);
        IConnectionItemsFeature connection = http.Features.GetRequiredFeature<IConnectionItemsFeature>();
        lock (connection)
        {
            if (connection.Items.TryGetValue(item, out object? known))
            {
                return (ConnectionUser)known!;
            }

            var user = new ConnectionUser(access, sessions, http.Connection, keyspace);
            connection.Items[item] = user;
            http.Features.GetRequiredFeature<IConnectionLifetimeFeature>().ConnectionClosed.UnsafeRegister(static user => ((ConnectionUser)user!).Leave(), user);
            return user;
        }
    }

    /// <summary>For whom a call asks, by the users as they are now; null when its credentials are wrong.</summary>
    public Login? Find(Credentials credentials)
    {
        lock (_lock)
        {
            if (_login is null || credentials != _credentials)
            {
                _login = credentials.LogIn(_access, _sessions, Caller);
            }
            else if (!_access.IsCurrent(_login))
            {
                _login = _access.Renew(_login);
            }

            _credentials = credentials;
            return _login;
        }
    }

    /// <summary>Counts the connection as one of the user's; false when that is one too many.</summary>
    public bool TryConnect(Login login)
    {
        if (login.Meter == Volatile.Read(ref _connectedAs))
        {
            return true;
        }

        lock (_lock)
        {
            if (_isClosed)
            {
                // A client may close its side and still take its answer.
                return true;
            }

            if (!login.Meter.TryConnect())
            {
                return false;
            }

            _connectedAs.Disconnect();
            _connectedAs = login.Meter;
            return true;
        }
    }

    private void Leave()
    {
        lock (_lock)
        {
            _isClosed = true;
            _connectedAs.Disconnect();
            _connectedAs = UserMeter.Unlimited;
        }
    }
}
