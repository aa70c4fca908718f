using System.Security.Cryptography;
using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Disk;

namespace Holdfast.Server.Users;

/// <summary>
/// What <c>user reset</c> leaves in the directory of a node that doesn't run, for its next start: a user that may do everything. Who can write there needs no
/// other proof, since the directory is the node.
/// </summary>
internal static class ResetFile
{
    private const string Name = "reset-user";

    /// <summary>Writes the file, and gives the user's new secret.</summary>
    public static string Write(string directory, string user)
    {
        string secret = SecretText.Of(RandomNumberGenerator.GetBytes(SecretText.RandomBytes));
        byte[] change = JsonSerializer.SerializeToUtf8Bytes(AdministratorOf(user, secret), UserJson.Default.UserChange);
        string path = Path.Combine(directory, Name);
        PrivateFiles.WriteAllBytes(path + ".new", change);
        BusyFiles.Retry(() => File.Move(path + ".new", path, overwrite: true));
        return secret;
    }

    /// <summary>The change that a directory asks for; null when it asks for none.</summary>
    public static UserChange? Read(string directory)
    {
        string path = Path.Combine(directory, Name);
        return File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), UserJson.Default.UserChange) : null;
    }

    /// <summary>It is done.</summary>
    public static void Remove(string directory) => BusyFiles.Retry(() => File.Delete(Path.Combine(directory, Name)));

    /// <summary>The change that makes a user who may do everything, with a secret alone.</summary>
    public static UserChange AdministratorOf(string user, string secret) => new()
    {
        Kind = UserChangeKind.Set,
        Name = user,
        Rules = ["reset", "on", "allkeys", "allchannels", "allcommands"],
        AddSecrets = [new SecretRecord("main", SecretText.Hash(secret).ToString(), DateTimeOffset.UtcNow.ToUnixTimeMilliseconds())],
    };
}
