using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Backup.Cluster;

namespace Holdfast.Backup.Restoring;

/// <summary>Writes the users, function libraries and settings of a backup or a primary.</summary>
internal sealed class RecordWriter(ClusterCalls calls, TimeProvider clock)
{
    private const int SessionKeyBytes = 32;

    public async Task ChangeUsersAsync(IReadOnlyList<UserChange> users, CancellationToken cancellation)
    {
        // Administrators come first, so that somebody can log in as soon as a login is required.
        foreach (UserChange user in users.OrderByDescending(static user => user.Rules.Contains("+@all")))
        {
            UserChange change = user with
            {
                AskedMs = clock.GetUtcNow().ToUnixTimeMilliseconds(),
                SessionKey = RandomNumberGenerator.GetBytes(SessionKeyBytes),

                // The backup's administrator may come after the user that replaces this cluster's. The status shows mistyped rules.
                Force = true,
                KeepsUnknownCommands = true,
            };
            byte[] json = JsonSerializer.SerializeToUtf8Bytes(change, UserJson.Default.UserChange);
            await calls.AskAsync(new Request { Operation = Operation.SetUser, Value = json }, cancellation);
        }
    }

    public Task ChangeLibrariesAsync(LibraryChange change, CancellationToken cancellation)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(change, LibraryJson.Default.LibraryChange);
        return calls.AskAsync(new Request { Operation = Operation.SetLibraries, Value = json }, cancellation);
    }

    public Task ChangeSettingAsync(string name, string value, CancellationToken cancellation) => calls.AskAsync(
        new Request { Operation = Operation.SetSetting, Key = Encoding.UTF8.GetBytes(name), Value = Encoding.UTF8.GetBytes(value) },
        cancellation);
}
