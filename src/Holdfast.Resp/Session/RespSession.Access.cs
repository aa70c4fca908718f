using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Server;

namespace Holdfast.Resp;

// For whom the connection asks, and what that user may do.
public sealed partial class RespSession
{
    private readonly Caller _caller;
    private Login _login;
    private bool[] _rights = [];
    private UserMeter _connectedAs;

    /// <summary>For whom the connection asks.</summary>
    internal Login Login => _login;

    /// <summary>Logs in by a secret; false when it doesn't fit, which is answered.</summary>
    internal bool TryLogIn(string? name, ReadOnlySpan<byte> secret)
    {
        if (Server.Gate.PartitionCount == 0)
        {
            Writer.Error(Pending.FaultText.Starting);
            return false;
        }

        if (Server.Access.LogIn(name, secret, _caller) is not { } login)
        {
            Writer.Error("WRONGPASS invalid username-password pair or user is disabled."u8);
            return false;
        }

        if (TryBecome(login))
        {
            return true;
        }

        Writer.Error($"ERR user '{login.User.Name}' has as many connections as it may have");
        return false;
    }

    /// <summary>Back to whom the connection asked for when it began (RESET).</summary>
    internal void LogOut() => TryBecome(Server.Access.Begin(_caller));

    /// <summary>Whether a listing may show a key.</summary>
    internal bool MayRead(ReadOnlySpan<byte> key) => _login.IsUnchecked || _login.User.Keys.Allows(key, KeyAccess.Read);

    /// <summary>Whether a command may read keys that it finds out by itself.</summary>
    internal bool MayReadAll => _login.IsUnchecked || _login.User.Keys.AllowsRange(default, default, KeyAccess.Read);

    private bool TryBecome(Login login)
    {
        if (login.Meter != _connectedAs && !_isCall)
        {
            if (!login.Meter.TryConnect())
            {
                return false;
            }

            _connectedAs.Disconnect();
            _connectedAs = login.Meter;
        }

        _login = login;
        _rights = login.IsUnchecked ? [] : CommandRights.Of(login.User);
        Client.UserName = login.User.Name;
        return true;
    }

    /// <summary>Whether the command at hand may be carried out by the users as they are now; answers it otherwise.</summary>
    private bool IsAllowed(CommandSpec spec, in RespCommand command)
    {
        if ((!Server.Access.IsCurrent(_login) && !TryRenew()) || !IsForCalls(spec))
        {
            return false;
        }

        return _login.IsUnchecked || (spec.Traits & CommandTraits.NoAuth) != CommandTraits.None || IsAllowedByRules(spec, command);
    }

    /// <summary>Users changed, or the login has ended. Who may not be here any more is let go, as by Redis.</summary>
    private bool TryRenew()
    {
        if (Server.Access.Renew(_login) is { } login && TryBecome(login))
        {
            return true;
        }

        Writer.Error("NOAUTH Authentication required: the login is over."u8);
        Disconnect(DisconnectReason.AccessRevoked);
        return false;
    }

    private bool IsAllowedByRules(CommandSpec spec, in RespCommand command)
    {
        if (_login.IsNobody)
        {
            return Deny("NOAUTH Authentication required."u8);
        }

        if (!_rights[spec.Number])
        {
            Server.Access.Refused(_login, "command", spec.FullName);
            Writer.Error($"NOPERM User {_login.User.Name} has no permissions to run the '{spec.FullName}' command");
            return Deny(default);
        }

        if (CommandRights.FindForbiddenKey(_login.User, spec, command) is { } key)
        {
            Server.Access.Refused(_login, "key", key);
            return Deny("NOPERM No permissions to access a key"u8);
        }

        if (CommandRights.FindForbiddenChannel(_login.User, spec, command) is { } channel)
        {
            Server.Access.Refused(_login, "channel", channel);
            return Deny("NOPERM this user has no permissions to access one of the channels used as arguments"u8);
        }

        if (FindExceeded(command) is { } limit)
        {
            Writer.Error($"TRYAGAIN not-applied: {limit}");
            return Deny(default);
        }

        return true;
    }

    private bool Deny(ReadOnlySpan<byte> error)
    {
        if (!error.IsEmpty)
        {
            Writer.Error(error);
        }

        Transaction.Doom();
        return false;
    }
}
