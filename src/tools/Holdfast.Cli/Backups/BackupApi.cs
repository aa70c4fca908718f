using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Client;
using Holdfast.Client.Calls;
using Holdfast.Client.Cluster;
using Holdfast.Rest.Backups;

namespace Holdfast.Cli.Backups;

/// <summary>The backups of a cluster, over HTTP.</summary>
internal sealed class BackupApi(HoldfastClientOptions options) : IDisposable
{
    private const string Path = "/v1/backups";

    /// <summary>The node says each second how far long work is: a longer silence means that it is gone.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);

    private readonly HttpClient _http = NodeHttp.Open(options);

    public Task<BackupsBody> ListAsync(CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Get, [], BackupJson.Default.BackupsBody, cancellationToken);

    public Task<BackupScheduleBody> ScheduleAsync(BackupScheduleBody schedule, CancellationToken cancellationToken) => CallAsync(
        HttpMethod.Patch, JsonSerializer.SerializeToUtf8Bytes(schedule, BackupJson.Default.BackupScheduleBody),
        BackupJson.Default.BackupScheduleBody, cancellationToken);

    public Task<BackupBody> TakeAsync(Action<string> show, CancellationToken cancellationToken) =>
        WorkAsync(Path, [], BackupJson.Default.BackupBody, show, cancellationToken);

    public Task<RestoredBody> RestoreAsync(
        RestoreBody what, bool isDryRun, Action<string> show, CancellationToken cancellationToken) => WorkAsync(
        isDryRun ? "/v1/restore?dry_run=true" : "/v1/restore",
        JsonSerializer.SerializeToUtf8Bytes(what, BackupJson.Default.RestoreBody),
        BackupJson.Default.RestoredBody,
        show,
        cancellationToken);

    public async Task AbandonRestoresAsync(CancellationToken cancellationToken) =>
        (await FirstNode.CallAsync(_http, options, HttpMethod.Delete, "/v1/restore", [], cancellationToken)).Dispose();

    public void Dispose() => _http.Dispose();

    private async Task<T> CallAsync<T>(HttpMethod method, byte[] body, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        using HttpResponseMessage response = await FirstNode.CallAsync(_http, options, method, Path, body, cancellationToken);
        return (await response.Content.ReadFromJsonAsync(type, cancellationToken))!;
    }

    private async Task<T> WorkAsync<T>(string path, byte[] body, JsonTypeInfo<T> type, Action<string> show, CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response = await FirstNode.CallAsync(_http, options, HttpMethod.Post, path, body, cancellationToken);
            using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
            string? last = null;
            while (await reader.ReadLineAsync(cancellationToken).AsTask().WaitAsync(Silence, options.Clock, cancellationToken) is { } line)
            {
                last = line;
                if (JsonSerializer.Deserialize(line, BackupJson.Default.FailureLine)!.Error is { } error)
                {
                    throw new CommandFailedException($"{error.Code}: {error.Detail}", ExitStatus.Refused);
                }

                if (JsonSerializer.Deserialize(line, BackupJson.Default.ProgressBody) is { Doing: not null } read)
                {
                    show(read.Of is { } all ? $"{read.Doing}: {read.Done:N0} of {all:N0} {read.Unit}" : $"{read.Doing}: {read.Done:N0} {read.Unit}");
                    last = null;
                }
            }

            return last is not null ? JsonSerializer.Deserialize(last, type)!
                : throw new CommandFailedException("the node did not return a result; check the node's log", ExitStatus.Refused);
        }
        catch (HoldfastException failed) when (failed is { Outcome: Outcome.Unknown, Unreachable: false, Fault.Detail.Length: > 0 })
        {
            // The usual advice is for a write of one key.
            throw new CommandFailedException(failed.Fault.Detail, ExitStatus.Refused);
        }
        catch (Exception cut) when (cut is IOException or TimeoutException or HttpRequestException)
        {
            throw new CommandFailedException(
                $"lost the connection to the node that was doing the work: {cut.Message}; run the command again", ExitStatus.Refused);
        }
    }
}
