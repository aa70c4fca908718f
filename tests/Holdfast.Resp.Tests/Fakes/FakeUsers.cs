using Holdfast.Access;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>The users of a node, which a test changes.</summary>
internal sealed class FakeUsers : IAccessClock, IAccessLog
{
    private UserDirectory _users = UserDirectory.Open;

    public FakeUsers() => Access = new AccessControl(() => _users, this, this) { Worker = Worker };

    public FakeWorker Worker { get; } = new();

    public AccessControl Access { get; }

    public long UnixMs { get; set; } = 1_700_000_000_000;

    public long MonotonicMs => UnixMs;

    public List<AccessEvent> Told { get; } = [];

    public void Note(AccessEvent happened) => Told.Add(happened);

    /// <summary>A user by its words; its secret is its name, as often as it takes to be one.</summary>
    public static User Named(string name, string words)
    {
        User user = UserWords.Apply(new User(name), words.Split(' ')).User!;
        return user with { Secrets = [new Secret("main", SecretText.Hash(SecretOf(name)), 0, 0)] };
    }

    public static string SecretOf(string name) => string.Concat(Enumerable.Repeat(name, 12));

    public void Replace(UserDirectory users) => _users = users;

    /// <summary>Sets all users; the default one is open unless it is among them.</summary>
    public void Set(params User[] users) => _users = new UserDirectory(_users.Version + 1, users, default);
}
