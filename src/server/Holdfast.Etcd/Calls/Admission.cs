using Grpc.Core;
using Holdfast.Access;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Holdfast.Etcd;

/// <summary>Decides from its headers whether a call may start, before its body is read. Thread-safe.</summary>
internal sealed class Admission(SpaceDirectory spaces, NodeServices node)
{
    private const int MaxAnonymousBytes = 64 * 1024;
    private const int StartupPollMs = 50;

    /// <summary>Counts a call in the metrics of its space. The transport reports its end.</summary>
    public CountedCall Count(HttpContext http, EtcdMethod method, EtcdSpace? named = null) =>
        (named ?? spaces.Of(http)).Counts.Start(method);

    /// <summary>Admits a call on the space of its port. If its path names a space instead, it logs in as on the HTTP API.</summary>
    /// <exception cref="RpcException">The call is refused.</exception>
    public async ValueTask<EtcdCall> AdmitAsync(HttpContext http, EtcdMethod method, EtcdSpace? named = null)
    {
        EtcdSpace space = named ?? spaces.Of(http);
        bool requiresLeader = HeaderOf(http.Request, "hasleader", "Grpc-Metadata-Hasleader") is "true";

        // Clients spread their calls over all nodes that accept connections, and retry neither writes nor refused watches.
        for (int waitedMs = 0; IsStarting(space, requiresLeader) && waitedMs < EtcdSpace.DefaultTimeoutMs; waitedMs += StartupPollMs)
        {
            await Task.Delay(StartupPollMs, CancellationToken.None);
        }

        return Admit(http, method, space, requiresLeader, isOfHttpApi: named is not null);
    }

    private static string HeaderOf(HttpRequest request, string name, string gatewayName) =>
        (request.Headers.TryGetValue(name, out var value) ? value : request.Headers[gatewayName]).ToString();

    private bool IsStarting(EtcdSpace space, bool requiresLeader) => !node.HasStarted || (requiresLeader && !space.HasSeenLeader());

    private EtcdCall Admit(HttpContext http, EtcdMethod method, EtcdSpace space, bool requiresLeader, bool isOfHttpApi)
    {
        if (!node.HasStarted || (requiresLeader && space.Headers.Partition?.Leader is null))
        {
            throw EtcdErrors.NoLeader;
        }

        if (!method.NeedsLogin)
        {
            http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MaxAnonymousBytes;
            return new EtcdCall(http, space, node.Logins.Anonymous(http, space.Name), requiresLeader);
        }

        Login login = (isOfHttpApi ? node.Logins.FindOfHttpApi(http)
                : node.Logins.Find(http, space.Name, HeaderOf(http.Request, "token", "Authorization")))
            ?? throw EtcdErrors.Of(StatusCode.Unauthenticated, "invalid auth token");
        if (login.IsNobody || (login.User.IsAnonymous && node.Access.Users.AccessTo(space.Name.ToString()).IsPrivate))
        {
            throw EtcdErrors.Of(StatusCode.InvalidArgument, "user name is empty");
        }

        var call = new EtcdCall(http, space, login, requiresLeader);
        return (login.IsUnchecked || node.Logins.TryConnect(http, login)) && call.TryCountRequest()
            ? call
            : throw EtcdErrors.TooManyRequests;
    }
}
