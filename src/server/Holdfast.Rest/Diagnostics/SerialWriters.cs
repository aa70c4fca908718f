using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>Finds clients that are limited by write latency, because they wait for each write before they send the next.</summary>
internal sealed class SerialWriters
{
    private const int MaxClients = 10_000;
    private const int MinWrites = 50;

    // Many such clients together share their disk syncs, so only a client with a large share of the writes is worth a hint.
    private const double MinShare = 0.1;
    private const double MaxOverlap = 0.05;

    private readonly Dictionary<string, Client> _clients = [];
    private long _writes;

    /// <summary>Counts a command.</summary>
    public void Add(ObservedCommand command)
    {
        bool isWrite = command is { IsWrite: true, MayBlock: false };
        _writes += isWrite ? 1 : 0;
        if (!_clients.TryGetValue(command.Client, out Client? client))
        {
            if (!isWrite || _clients.Count == MaxClients)
            {
                return;
            }

            _clients[command.Client] = client = new Client(command.Client, command.StartMicros);
        }

        client.Overlaps += command.StartMicros < client.LastMicros ? 1 : 0;
        client.LastMicros = Math.Max(client.LastMicros, command.EndMicros);
        if (isWrite && command.Keys.Count == 1)
        {
            client.Writes++;
            client.WriteMicros += command.EndMicros - command.StartMicros;
        }
    }

    /// <summary>A hint for each client that spent most of its time waiting for single writes.</summary>
    public IEnumerable<HintBody> Hints(Viewer viewer) => _clients.Values
        .Where(client => client.Writes >= Math.Max(MinWrites, _writes * MinShare) && client.Overlaps <= client.Writes * MaxOverlap
            && client.WriteMicros > client.ActiveMicros / 2)
        .OrderByDescending(static client => client.Writes)
        .Select(client => Hint.SerialWrites.With(
            $"{(viewer.SeesClients ? $"The client {client.Address}" : "A client")} sent {Plural.Grouped(client.Writes, "write")} one by "
            + $"one, and spent {Hint.Percent(client.WriteMicros, client.ActiveMicros)} of its time waiting for them, "
            + $"{Hint.Time((double)client.WriteMicros / client.Writes)} for each."));

    private sealed record Client(string Address, long FirstMicros)
    {
        public long LastMicros { get; set; } = FirstMicros;

        public long ActiveMicros => LastMicros - FirstMicros;

        public long Overlaps { get; set; }

        public long Writes { get; set; }

        public long WriteMicros { get; set; }
    }
}
