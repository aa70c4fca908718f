using Holdfast.Api;

namespace Holdfast.Server.Connections;

/// <summary>Keeps a native connection's open requests while the traffic tap measures.</summary>
internal sealed class NativeSamples(TrafficTap tap, string client)
{
    private readonly Dictionary<ulong, ObservedCommand> _open = [];

    /// <summary>Whether the measurement has ended and no request waits for its reply.</summary>
    public bool IsDone => _open.Count == 0 && !tap.IsOn;

    /// <summary>Notes a request that goes to the store.</summary>
    public void Begin(in Request request, long nowMicros)
    {
        if (ObservedCommand.Of(request, client, nowMicros) is { } command)
        {
            _open[request.Id] = command;
        }
    }

    /// <summary>Reports the request of a reply.</summary>
    public void Complete(in Reply reply, long nowMicros)
    {
        if (_open.Remove(reply.Id, out ObservedCommand? command))
        {
            command.Bytes += reply.Payload.Length;
            command.EndMicros = nowMicros;
            tap.Publish(command);
        }
    }
}
