using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Api;
using Holdfast.Cli.Http;
using Holdfast.Client;
using Holdfast.Client.Calls;
using Holdfast.Client.Cluster;
using Holdfast.Client.Connections;
using Holdfast.Client.Retry;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Users;

/// <summary>
/// The users of a cluster, over HTTP. The first endpoint that takes a connection is asked, and asked again while it says that nothing was done and that this may pass. Every
/// call fails with <see cref="HoldfastException"/>.
/// </summary>
/// <param name="options">How to reach the cluster.</param>
internal sealed class UserApi(HoldfastClientOptions options) : IDisposable
{
    private const string Users = "/v1/users";

    private readonly HttpClient _http = NodeHttp.Open(options);

    /// <summary>Whether changes and removals are made even if they leave no administrator.</summary>
    public bool AllowsLockout { get; set; }

    private string ForceQuery => AllowsLockout ? "?force=true" : "";

    public async Task<IReadOnlyList<UserBody>> ListAsync(CancellationToken cancellationToken) =>
        (await CallAsync(HttpMethod.Get, Users, [], UserAnswerJson.Default.UsersBody, cancellationToken)).Users;

    public Task<UserBody> GetAsync(string name, CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Get, PathOf(name), [], UserAnswerJson.Default.UserBody, cancellationToken);

    public Task<MadeUserBody> AddAsync(NewUserBody user, CancellationToken cancellationToken) => CallAsync(
        HttpMethod.Post, Users, JsonSerializer.SerializeToUtf8Bytes(user, UserRequestJson.Default.NewUserBody),
        UserAnswerJson.Default.MadeUserBody, cancellationToken);

    public Task<UserBody> ChangeAsync(string name, UserChangeBody changes, CancellationToken cancellationToken) => CallAsync(
        HttpMethod.Patch, PathOf(name) + ForceQuery, JsonSerializer.SerializeToUtf8Bytes(changes, UserRequestJson.Default.UserChangeBody),
        UserAnswerJson.Default.UserBody, cancellationToken);

    public Task RemoveAsync(string name, CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Delete, PathOf(name) + ForceQuery, [], UserAnswerJson.Default.ClearBody, cancellationToken);

    public Task<MadeSecretBody> AddSecretAsync(string name, NewSecretBody secret, CancellationToken cancellationToken) => CallAsync(
        HttpMethod.Post, PathOf(name) + "/secrets", JsonSerializer.SerializeToUtf8Bytes(secret, UserRequestJson.Default.NewSecretBody),
        UserAnswerJson.Default.MadeSecretBody, cancellationToken);

    public Task RemoveSecretAsync(string name, string secret, CancellationToken cancellationToken) =>
        CallAsync(
            HttpMethod.Delete, $"{PathOf(name)}/secrets/{UserPaths.Segment(secret)}{ForceQuery}", [], UserAnswerJson.Default.ClearBody,
            cancellationToken);

    public Task EndSessionsAsync(CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Delete, "/v1/sessions", [], UserAnswerJson.Default.EndedSessionsBody, cancellationToken);

    public void Dispose() => _http.Dispose();

    private static string PathOf(string name) => $"{Users}/{UserPaths.Segment(name)}";

    private async Task<T> CallAsync<T>(
        HttpMethod method, string path, byte[] body, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(options.Clock, options.Timeout);
        bool isWrite = method != HttpMethod.Get;
        var policy = new RetryPolicy(RetryRules.Of(options, isWrite, repeatable: !isWrite, deadline), (ulong)Random.Shared.NextInt64());
        while (true)
        {
            using var late = new CancellationTokenSource(deadline.Left, options.Clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
            var failures = new FailureLog();
            RetryDecision decision;
            try
            {
                using HttpResponseMessage? response = await FirstNode.SendAsync(_http, options, method, path, body, failures, either.Token);
                if (response is { IsSuccessStatusCode: true })
                {
                    return await response.Content.ReadFromJsonAsync(type, either.Token) ?? throw new JsonException("the document is null");
                }

                cancellationToken.ThrowIfCancellationRequested();
                decision = response is null
                    ? policy.AfterUnreachable("", deadline.NowMs)
                    : policy.AfterFault(await NodeHttp.FaultOfAsync(response, either.Token), deadline.NowMs);
                if (!decision.Again && response is null)
                {
                    throw failures.ToException(decision.Fault, unreachable: true);
                }
            }
            catch (Exception failure) when (failure is HttpRequestException or JsonException || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                string detail = failure is OperationCanceledException
                    ? $"no response within {options.Timeout.TotalMilliseconds:0} ms" : failure.Message;
                decision = policy.AfterSilence(sent: true, detail, deadline.NowMs);
            }

            if (!decision.Again)
            {
                throw new HoldfastException(decision.Fault);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(decision.DelayMs), options.Clock, cancellationToken);
        }
    }
}
