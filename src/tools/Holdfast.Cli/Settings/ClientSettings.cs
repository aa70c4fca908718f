using Holdfast.Client;

namespace Holdfast.Cli.Settings;

/// <summary>How the program reaches a cluster.</summary>
internal static class ClientSettings
{
    public static Setting<IReadOnlyList<Endpoint>> Endpoint { get; } = new(
        "endpoint", new(Subject.Connection, "addresses", "Nodes to connect to: HOST:PORT[,HOST:PORT...]", "localhost:8000"),
        [Client.Endpoint.Default], Parsers.Endpoints, "a list of HOST:PORT");

    public static Setting<TimeSpan> Timeout { get; } = new(
        "timeout", new(Subject.Connection, "time", "Timeout for each request, including the time to connect", "5s"),
        TimeSpan.FromSeconds(5), Parsers.Duration, "a duration such as 500ms, 5s or 1m");

    public static Setting<TimeSpan> RetryFor { get; } = new(
        "retry-for", new(Subject.Connection, "time", "How long an import or export retries a failed request", "60s"),
        TimeSpan.FromSeconds(60), Parsers.Duration, "a duration such as 30s or 5m");

    public static IReadOnlyList<Setting> Common { get; } = [Endpoint, Timeout, .. ClientLogin.All, .. ClientTls.All];

    /// <summary>A client's options. One command for a person doesn't wait for a node that isn't running; a long one does.</summary>
    public static HoldfastClientOptions Options(SettingSources sources, bool patient)
    {
        var options = new HoldfastClientOptions
        {
            Endpoints = Endpoint.In(sources),
            Timeout = Timeout.In(sources),
            RetryUnreachable = patient,
        };

        // Endpoints are connected to in parallel, so each gets the whole timeout. Attempts follow one another, so each gets its share.
        // The limit keeps their sum, which a TLS handshake may take, within what timers accept.
        TimeSpan whole = Min(options.Timeout, TimeSpan.FromDays(1));
        TimeSpan share = whole / options.Endpoints.Count;
        options = options with
        {
            ConnectTimeout = whole,
            AttemptTimeout = share > options.AttemptTimeout ? share : Min(whole, options.AttemptTimeout),
        };
        return ClientTls.Add(ClientLogin.Add(options, sources), sources);
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;
}
