using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;

namespace Holdfast.Rest.Tests.Fakes;

/// <summary>The users of a cluster as a node knows them, whom a test makes. Without any, whoever is on this machine may do everything.</summary>
public sealed class FakeUsers : IAccessClock, IAccessLog
{
    private UserDirectory _directory = UserDirectory.Open;
    private SessionKeys _keys = new(SHA256.HashData("session key"u8));

    public FakeUsers() => Access = new AccessControl(() => Volatile.Read(ref _directory), this, this);

    public AccessControl Access { get; }

    /// <summary>What was noted for operators.</summary>
    public ConcurrentQueue<AccessEvent> Told { get; } = new();

    public long UnixMs { get; set; } = 1_700_000_000_000;

    public long MonotonicMs => UnixMs;

    /// <summary>The secret of a user that was set here.</summary>
    public static string SecretOf(string name) => SecretText.Of(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    /// <summary>The header by which a user asks.</summary>
    public static string As(string name) => $"Authorization: Bearer {SecretOf(name)}";

    /// <summary>Makes a user anew by the words of ACL SETUSER; it has the one secret <see cref="SecretOf"/>.</summary>
    public void Set(string name, string rules, Func<User, User>? change = null)
    {
        (User? user, string problem) = UserWords.Apply(new User(name), rules.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.True(user is not null, problem);
        user = user with { Secrets = [new Secret("main", SecretText.Hash(SecretOf(name)), UnixMs, 0)] };
        Adopt([.. _directory.All.Where(known => known.Name != name), change?.Invoke(user) ?? user]);
    }

    /// <summary>Makes a user with a role on keys that begin with a prefix.</summary>
    public void SetRole(string name, string role, params string[] prefixes) => Set(name, string.Join(' ', Roles.Find(role, prefixes)!));

    /// <summary>Lets nobody in any more who doesn't log in.</summary>
    public void CloseDefault() => Set(User.DefaultName, "off");

    /// <summary>Carries out a change as the cluster would.</summary>
    public Fault? Change(UserChange change)
    {
        if (change.Kind is UserChangeKind.RotateSessionKey or UserChangeKind.EndSessions)
        {
            _keys = new SessionKeys(change.SessionKey, change.Kind == UserChangeKind.EndSessions ? default : _keys.Current, change.AskedMs);
            Adopt([.. _directory.All]);
            return null;
        }

        (User? user, Fault? fault) = change.Kind == UserChangeKind.LogOut
            ? (_directory.Find(change.Name)!.WithoutSession(change.SessionBeganMs), null)
            : UserChanges.Apply(_directory, change);
        if (fault is null)
        {
            Adopt([.. _directory.All.Where(known => known.Name != change.Name), .. user is null ? [] : (User[])[user]]);
        }

        return fault;
    }

    public void Remove(string name) => Adopt([.. _directory.All.Where(known => known.Name != name)]);

    void IAccessLog.Note(AccessEvent happened) => Told.Enqueue(happened);

    private void Adopt(User[] users) => Volatile.Write(ref _directory, new UserDirectory(_directory.Version + 1, users, _keys));
}
