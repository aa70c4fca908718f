using System.Text.Json;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Net.Loop;
using Holdfast.Net.Peers;
using Holdfast.Server.Logging;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Users;

/// <summary>What a node sees to about users by itself: that the configured ones are stored, that one who was locked out gets in,
/// that the session key is rotated, and that it is on record when secrets were used.</summary>
/// <param name="options">What the node was started with.</param>
/// <param name="directory">Its data; null where it has none.</param>
/// <param name="gate">The way to the store.</param>
/// <param name="views">The cluster.</param>
/// <param name="access">The users.</param>
/// <param name="secret">The cluster's secret; null where it has none.</param>
/// <param name="log">Is told what was done.</param>
internal sealed class UserKeeper(
    FrontOptions options, string? directory, IRequestGate gate, IClusterViewSource views, AccessControl access, ClusterSecret? secret,
    ILogger log) : IAsyncDisposable
{
    /// <summary>The first attempts can fail in a healthy cluster: it has no leader yet, or another node makes the same change.</summary>
    private const int FailuresBeforeLogging = 3;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>Each recorded use is a change for all nodes, so after a secret's first use they are this far apart.</summary>
    private static readonly TimeSpan UsesWithin = TimeSpan.FromHours(1);

    private readonly CancellationTokenSource _stopping = new();
    private Task _work = Task.CompletedTask;
    private (string Kind, string? Detail) _lastLogged;
    private bool _isReset;
    private int _failures;

    /// <summary>Stores the configured users through a gate that doesn't wait for them, and then starts the periodic work.</summary>
    public void Start(ConfiguredUsers configured, IRequestGate openGate) => _work = Task.Run(() => RunAsync(configured, openGate));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _work;
        _stopping.Dispose();
    }

    private async Task RunAsync(ConfiguredUsers configured, IRequestGate openGate)
    {
        try
        {
            await configured.ApplyAsync(openGate, _stopping.Token);
            while (true)
            {
                configured.ReportProblems();
                await Task.Delay(SharedWakeUps.TimeToNext(Period), _stopping.Token);
                if (gate.PartitionCount == 0)
                {
                    continue;
                }

                if (configured.HasUsersToApply)
                {
                    await configured.ApplyAsync(openGate, _stopping.Token);
                }

                await ResetAsync().WaitAsync(_stopping.Token);
                WarnIfOnlyLocal();
                await RotateSessionKeyAsync().WaitAsync(_stopping.Token);
                await RecordUsesAsync().WaitAsync(_stopping.Token);
                if (options.SecretWaitsForUsers && secret is not null)
                {
                    secret.IsOptional = access.Users.Version == 0;
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
        }
    }

    /// <summary>Somebody was locked out, and wrote into this directory who is to get in.</summary>
    private async Task ResetAsync()
    {
        if (_isReset || directory is null)
        {
            return;
        }

        try
        {
            if (ResetFile.Read(directory) is { } change)
            {
                if (!await TryAskAsync(change))
                {
                    return;
                }

                ResetFile.Remove(directory);
                access.NoteOwn(change.Name, $"reset {change.Name}",
                    $"User {Deed.Quote(change.Name)} was given full access with 'holdfast user reset', run on a node's machine");
                log.UserReset(change.Name);
            }

            _isReset = true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            UnlessRepeated("reset", failure.Message)?.UserResetFailed(failure.Message);
        }
    }

    private void WarnIfOnlyLocal()
    {
        if (access.Users.Version == 0 && options is { OpenAddress: not null, Insecure: false })
        {
            UnlessRepeated("local", null)?.OnlyLocalClients();
        }
    }

    private async Task RotateSessionKeyAsync()
    {
        long nowMs = access.Clock.UnixMs;
        if (access.Users.SessionKeys.IsDue(nowMs)
            && await UserQuestion.AskAsync(gate, new UserChange { Kind = UserChangeKind.RotateSessionKey, Name = "" }, nowMs) is { } fault)
        {
            UnlessRepeated("rotate", fault.Detail)?.SessionKeyNotRotated(fault.Detail);
        }
    }

    private async Task RecordUsesAsync()
    {
        foreach (string name in access.Users.All.Where(user => user.Secrets.Any(HasUnrecordedUse)).Select(static user => user.Name))
        {
            // Another node may have recorded the use while this one waited for the previous change.
            Dictionary<string, long> uses = (access.Users.Find(name)?.Secrets ?? [])
                .Where(HasUnrecordedUse)
                .ToDictionary(static used => used.Name, used => access.LastUse(used.Hash));
            if (uses.Count > 0 && !await TryAskAsync(new UserChange { Kind = UserChangeKind.Update, Name = name, UsedSecrets = uses }))
            {
                return;
            }
        }
    }

    private bool HasUnrecordedUse(Secret used) => access.LastUse(used.Hash) - used.UsedMs > UsesWithin.TotalMilliseconds;

    private async Task<bool> TryAskAsync(UserChange change)
    {
        Fault? fault = await UserQuestion.AskAsync(gate, change, access.Clock.UnixMs);

        // A node that is not ready already logs what it is waiting for.
        _failures = fault is null || views.Current.WaitingFor is not null ? 0 : _failures + 1;
        if (fault is { } problem && _failures >= FailuresBeforeLogging)
        {
            UnlessRepeated($"user {change.Name}", problem.Detail)?.UserChangeFailed(change.Name, problem.Detail);
        }

        return fault is null;
    }

    /// <summary>The log; null if the previous message was the same.</summary>
    private ILogger? UnlessRepeated(string kind, string? detail)
    {
        bool isRepeated = _lastLogged == (kind, detail);
        _lastLogged = (kind, detail);
        return isRepeated ? null : log;
    }
}
