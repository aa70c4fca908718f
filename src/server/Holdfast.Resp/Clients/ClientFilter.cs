using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Clients;

/// <summary>Selects the connections of one node that CLIENT LIST shows or CLIENT KILL closes.</summary>
internal sealed class ClientFilter
{
    private const string SyntaxError = "ERR syntax error";

    private HashSet<long>? _ids;
    private string? _remote;
    private string? _local;
    private string? _user;
    private string? _type;
    private long _minAgeSeconds;
    private bool _skipsCaller;

    /// <summary>The error reply if the arguments were invalid; otherwise null.</summary>
    public string? Error { get; private set; }

    /// <summary>Parses the arguments after CLIENT LIST.</summary>
    public static ClientFilter ParseList(IReadOnlyList<string> arguments)
    {
        ClientFilter filter = new();
        if (arguments.Count == 2 && Ascii.EqualsIgnoreCase(arguments[0], "type"))
        {
            filter.Error = filter.ParseType(arguments[1]);
        }
        else if (arguments.Count > 1 && Ascii.EqualsIgnoreCase(arguments[0], "id"))
        {
            long?[] ids = [.. arguments.Skip(1).Select(ParseInteger)];
            filter._ids = [.. ids.OfType<long>()];
            filter.Error = ids.Contains(null) ? "ERR Invalid client ID" : null;
        }
        else if (arguments.Count > 0)
        {
            filter.Error = SyntaxError;
        }

        return filter;
    }

    /// <summary>Parses the arguments after CLIENT KILL. If <paramref name="users"/> is given, a user that is named must exist.</summary>
    public static ClientFilter ParseKill(IReadOnlyList<string> arguments, UserDirectory? users)
    {
        if (arguments.Count < 2)
        {
            return arguments.Count == 1 ? new() { _remote = arguments[0] } : new() { Error = SyntaxError };
        }

        ClientFilter filter = new() { _skipsCaller = true };
        for (int i = 0; i < arguments.Count && filter.Error is null; i += 2)
        {
            filter.Error = i + 1 < arguments.Count ? filter.ParseKillOption(arguments[i], arguments[i + 1], users) : SyntaxError;
        }

        return filter;
    }

    /// <summary>The lines of the selected clients.</summary>
    public string List(RespServer server)
    {
        long nowMs = server.Clock.MonotonicMs;
        return string.Concat(Select(server).Select(client => client.Describe(nowMs)));
    }

    /// <summary>Closes the selected connections, and returns their number. The caller's own still gets its pending replies.</summary>
    public int Kill(RespServer server, SessionContext? caller)
    {
        RespClient[] killed = [.. Select(server).Where(client => !_skipsCaller || client != caller?.Client)];
        foreach (RespClient client in killed)
        {
            if (client == caller?.Client)
            {
                caller.Disconnect(DisconnectReason.Killed);
            }
            else
            {
                server.Clients.Remove(client);
                server.Incidents.Disconnect(DisconnectReason.Killed, client.RemoteAddress);
                client.Kill();
            }
        }

        return killed.Length;
    }

    private static long? ParseInteger(string text) => IntegerText.TryParse(Encoding.UTF8.GetBytes(text), out long number) ? number : null;

    private IEnumerable<RespClient> Select(RespServer server)
    {
        long nowMs = server.Clock.MonotonicMs;
        IEnumerable<RespClient> candidates = _ids?.Select(server.Clients.Find).OfType<RespClient>() ?? server.Clients.All;
        return candidates.Where(client =>
            (_type is null || _type == (client.IsListener ? "PUBSUB" : "NORMAL"))
            && (_remote is null || _remote == client.RemoteAddress)
            && (_local is null || _local == client.LocalAddress)
            && (_user is null || _user == client.UserName)
            && (_minAgeSeconds == 0 || client.AgeSeconds(nowMs) >= _minAgeSeconds));
    }

    private string? ParseKillOption(string option, string value, UserDirectory? users)
    {
        switch (option.ToUpperInvariant())
        {
            case "ID":
                _ids = [ParseInteger(value) ?? 0];
                return _ids.Single() > 0 ? null : "ERR client-id should be greater than 0";
            case "MAXAGE":
                long? age = ParseInteger(value);
                _minAgeSeconds = age ?? 0;
                return age is null ? "ERR maxage is not an integer or out of range"
                    : age > 0 ? null : "ERR maxage should be greater than 0";
            case "TYPE":
                return ParseType(value);
            case "ADDR":
                _remote = value;
                return null;
            case "LADDR":
                _local = value;
                return null;
            case "USER":
                _user = value;
                return users is null || value == User.DefaultName || users.Find(value) is not null ? null : $"ERR No such user '{value}'";
            case "SKIPME":
                _skipsCaller = Ascii.EqualsIgnoreCase(value, "yes");
                return _skipsCaller || Ascii.EqualsIgnoreCase(value, "no") ? null : SyntaxError;
            default:
                return SyntaxError;
        }
    }

    // No connection has one of the types of replication.
    private string? ParseType(string type)
    {
        _type = type.ToUpperInvariant();
        return _type is "NORMAL" or "PUBSUB" or "MASTER" or "REPLICA" or "SLAVE" ? null : $"ERR Unknown client type '{type}'";
    }
}
