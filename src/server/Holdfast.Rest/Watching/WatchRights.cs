using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Rest.Watching;

/// <summary>What the user of a watch may see of it, by the users as they are now: a watch outlasts many changes of them. Thread-safe.</summary>
internal sealed class WatchRights(AccessControl access, Login login, byte[] prefix)
{
    private volatile Login? _login = login;

    /// <summary>Whether the user may still read keys with the prefix. Once it may not, the watch is over.</summary>
    public bool Hold => Current is not null;

    private Login? Current
    {
        get
        {
            Login? known = _login;
            if (known is not null && !access.IsCurrent(known))
            {
                _login = known = access.Renew(known) is { } renewed && Allow(renewed, prefix) ? renewed : null;
            }

            return known;
        }
    }

    /// <summary>Whether a login lets watch a prefix: keys that may be read can begin with it.</summary>
    public static bool Allow(Login login, byte[] prefix)
    {
        ReadOnlySpan<byte> start = prefix;
        ReadOnlySpan<byte> end = KeyRange.EndOfPrefix(prefix);
        return !login.IsNobody && login.User.Permissions.ListedAt(RequestCommands.Watch(), prefix).TryNarrow(ref start, ref end);
    }

    /// <summary>Counts what the client is sent against what its user may take.</summary>
    public void Count(long bytes) => _login?.Meter.Count(bytes, access.Clock.MonotonicMs);

    /// <summary>Whether a change may be shown.</summary>
    public bool MayRead(in ChangeItem change) => Current is { } known && (known.IsUnchecked || known.User.Permissions.MayWatch(change));
}
