using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Api;
using Holdfast.Backup.Standby;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Stores;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Calls the services of the other site, with the timeouts and the retries of <see cref="HttpSiteLink"/>. A request that its sender has
/// given up still runs to its end.
/// </summary>
internal sealed class SimSiteLink(SiteNetwork network, ProcessContext caller, Site target, SeededRandom random) : ISiteLink
{
    private const int Endpoints = 3;
    private const int MaxSilenceSeconds = 4;
    private const int YieldSeconds = 20;

    /// <inheritdoc/>
    public Task<SiteInfo> DescribeAsync(CancellationToken cancellation) => SendAsync(
        async service => ViaJson(await service.DescribeAsync(CancellationToken.None), SiteJson.Default.SiteInfo),
        MaxSilenceSeconds, onAlive: null, cancellation);

    /// <inheritdoc/>
    public async Task<FeedReply> ReadAsync(FeedRequest request, IFileSink files, Action onAlive, CancellationToken cancellation)
    {
        network.Observe(request);
        (FeedReply reply, SentFiles sent) = await SendAsync(ServeAsync, MaxSilenceSeconds, onAlive, cancellation);
        foreach ((string name, byte[] content) in sent.All)
        {
            await files.WriteAsync(name, content, cancellation);
        }

        network.Observe(target, reply);
        return ViaJson(reply, SiteJson.Default.FeedReply);

        async Task<(FeedReply, SentFiles)> ServeAsync(StandbyService service)
        {
            var written = new SentFiles();
            return (await service.ReadAsync(ViaJson(request, SiteJson.Default.FeedRequest), written, CancellationToken.None), written);
        }
    }

    /// <inheritdoc/>
    public Task YieldAsync(YieldRequest request, CancellationToken cancellation) => SendAsync(
        async service =>
        {
            network.OnYield?.Invoke();
            await service.YieldAsync(ViaJson(request, SiteJson.Default.YieldRequest), CancellationToken.None);
            return true;
        },
        YieldSeconds, onAlive: null, cancellation);

    /// <inheritdoc/>
    public void Dispose()
    {
        // It holds no connection.
    }

    private static T ViaJson<T>(T message, JsonTypeInfo<T> type) =>
        JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(message, type), type)!;

    private async Task<T> SendAsync<T>(Func<StandbyService, Task<T>> serve, int seconds, Action? onAlive, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await AttemptAsync(serve, seconds, onAlive).WaitAsync(cancellation);
            }
            catch (SiteLinkException failure) when (attempt < Endpoints && failure.Code.Row().IsPassing)
            {
                network.World.Record(TraceKind.Standby, -1, note: $"a request to {target} is retried: {failure.Message}");
            }
        }
    }

    private Task<T> AttemptAsync<T>(Func<StandbyService, Task<T>> serve, int seconds, Action? onAlive)
    {
        var reply = new TaskCompletionSource<T>();
        SiteProcess? server = null;
        T result = default!;
        network.Send(Arrive, Reset);
        Watch(silentSeconds: 0);
        return reply.Task;

        void Fail(string cause, FaultCode code) => caller.Run(() => reply.TrySetException(new SiteLinkException(cause, code)));

        void Reset() => Fail("the connection was reset", FaultCode.Timeout);

        void Arrive()
        {
            if (target.Running is not [_, ..] running)
            {
                Reset();
                return;
            }

            server = random.Pick(running);
            server.Start(async () => result = await serve(server.Service), Respond);
        }

        void Respond(Fault? refusal)
        {
            server = null;
            network.Send(
                refusal is { } fault ? () => Fail(fault.Detail, fault.Code) : () => caller.Run(() => reply.TrySetResult(result)), Reset);
        }

        void Watch(int silentSeconds)
        {
            if (silentSeconds == seconds || (server is { Context.IsAlive: false } && !network.IsCut))
            {
                Fail("no reply", FaultCode.Timeout);
            }
            else if (!reply.Task.IsCompleted)
            {
                bool isAlive = onAlive is not null && server is { Context.IsAlive: true, Host.IsPaused: false } && !network.IsCut;
                (isAlive ? onAlive : null)?.Invoke();
                caller.After(VirtualTime.Second, () => Watch(isAlive ? 0 : silentSeconds + 1));
            }
        }
    }

    private sealed class SentFiles : IFileSink
    {
        public List<(string Name, byte[] Content)> All { get; } = [];

        public Task WriteAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
        {
            All.Add((name, content.ToArray()));
            return Task.CompletedTask;
        }
    }
}
