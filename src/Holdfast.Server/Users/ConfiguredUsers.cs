using System.Security.Cryptography;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Server.Hosting;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Users;

/// <summary>
/// Stores the users of a Redis configuration in the cluster. The node admits nobody until that is done. It records a slow hash of each
/// definition that it has stored, so that a restart with the same configuration doesn't bring back a password that was replaced since.
/// </summary>
/// <param name="users">The configured users.</param>
/// <param name="files">The node's data directory.</param>
/// <param name="stored">The users that the cluster has.</param>
/// <param name="log">Takes messages for the operator.</param>
internal sealed class ConfiguredUsers(IReadOnlyList<ConfiguredUser> users, DataFiles? files, Func<UserDirectory> stored, ILogger log)
{
    private const string FileName = "configured-users";
    private const int FailuresBeforeLogging = 30;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);
    private static readonly UserDirectory Locked = new(0, [new User(User.DefaultName)], default);

    private volatile bool _isPending = users.Count > 0;

    /// <summary>Whether the node must not serve clients yet.</summary>
    public bool IsPending => _isPending;

    /// <summary>The users that the front ends go by.</summary>
    public UserDirectory Current => _isPending ? Locked : stored();

    /// <summary>Stores the users whose definitions are new to this node, and retries until that succeeds.</summary>
    public async Task ApplyAsync(IRequestGate gate, CancellationToken cancellation)
    {
        while (_isPending && gate.PartitionCount == 0)
        {
            await Task.Delay(RetryInterval, cancellation);
        }

        Dictionary<string, string> before = ReadRecord();
        List<string> record = [];
        foreach (ConfiguredUser user in users)
        {
            string definition = string.Join('\n', user.Rules);
            PasswordHash? applied = PasswordHash.Read(before.GetValueOrDefault(user.Name, ""));
            bool isUnchanged = applied?.IsOf(definition) == true;
            if (!isUnchanged || !IsProtected(user))
            {
                // A new node may have an outdated configuration, which must not bring back a revoked password.
                await StoreAsync(gate, user, onlyIfUnprotected: applied is null || isUnchanged, cancellation);
                applied = PasswordHash.Make(definition, NewSalt());
            }

            record.Add($"{user.Name} {applied}\n");
        }

        try
        {
            if (record.Count > 0 || before.Count > 0)
            {
                files?.Replace(FileName, Encoding.UTF8.GetBytes(string.Concat(record)));
            }
        }
        catch (IOException failure)
        {
            log.UserRecordNotWritten(FileName, failure.Message);
        }

        _isPending = false;
    }

    private static byte[] NewSalt() => RandomNumberGenerator.GetBytes(PasswordHash.SaltBytes);

    private bool IsProtected(ConfiguredUser user) => stored().Find(user.Name) is { IsProtected: true };

    private async Task StoreAsync(IRequestGate gate, ConfiguredUser user, bool onlyIfUnprotected, CancellationToken cancellation)
    {
        List<string> rules = PasswordRules.Hash(stored().Find(user.Name) ?? new User(user.Name), user.Rules, NewSalt);
        var change = new UserChange
        {
            Kind = UserChangeKind.Set,
            Name = user.Name,
            Rules = rules,
            Force = true,
            OnlyIfUnprotected = onlyIfUnprotected,
        };
        for (int failures = 1; ; failures++)
        {
            long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            if (await UserQuestion.AskAsync(gate, change, nowMs).WaitAsync(cancellation) is not { } fault)
            {
                log.ConfiguredUserSaved(user.Name);
                return;
            }

            if (fault.Code == FaultCode.AlreadyExists && onlyIfUnprotected && IsProtected(user))
            {
                log.ConfiguredUserIgnored(user.Name);
                return;
            }

            if (failures == FailuresBeforeLogging)
            {
                log.ConfiguredUserNotSaved(user.Name, fault.Detail);
            }

            await Task.Delay(RetryInterval, cancellation);
        }
    }

    private Dictionary<string, string> ReadRecord()
    {
        Dictionary<string, string> hashes = [];
        try
        {
            foreach (string line in Encoding.UTF8.GetString(files?.Read(FileName) ?? []).Split('\n'))
            {
                if (line.Split(' ') is [var name, var hash])
                {
                    hashes[name] = hash;
                }
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.UserRecordNotRead(FileName, failure.Message);
        }

        return hashes;
    }
}
