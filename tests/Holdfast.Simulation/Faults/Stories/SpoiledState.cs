using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// A bit flips in the memory of one replica, in a key that no client reads. The replicas find that out; while the odd one is being rebuilt its node
/// crashes, and then the one that helps it.
/// </summary>
internal static class SpoiledState
{
    private const long PutAgainMicros = 500 * VirtualTime.Millisecond;

    public static IEnumerable<Func<bool>> Tell(World world, Stage stage)
    {
        string key = Enumerable.Range(0, int.MaxValue)
            .Select(i => string.Create(CultureInfo.InvariantCulture, $"spare/{i}"))
            .First(key => world.PartitionOf(key).Group == stage.Group);
        SimHost spoiled = stage.Voters[(int)(world.Now % stage.Voters.Count)];
        Writer writer = new(world, key);
        yield return () =>
        {
            writer.PutAgain(stage.Voters);
            return spoiled.TrySpoil(stage.Group, key);
        };

        yield return () => stage.Of(spoiled) is { IsSound: false, IsLoading: false };
        spoiled.Crash();
        spoiled.Start();
        yield return () => stage.Of(spoiled) is { Applied.Value: > 0 };

        SimHost? helper = stage.Voters.FirstOrDefault(voter => stage.Of(voter) is { Role: GroupRole.Leader });
        helper?.Crash();
        helper?.Start();
        yield return () => stage.Of(spoiled) is { IsSound: true, Applied.Value: > 0 };
        world.Count(FaultKind.SpoiledState);
    }

    /// <summary>Puts the key until it is there, and does not care for answers.</summary>
    private sealed class Writer(World world, string key) : IClient
    {
        private long _nextAt;
        private ulong _puts;

        public int Number => -1;

        public void PutAgain(IReadOnlyList<SimHost> at)
        {
            if (world.Now >= _nextAt)
            {
                _nextAt = world.Now + PutAgainMicros;
                var put = new ClientOperation { Invoked = 0, Operation = Operation.Put, Key = key, Value = "spare", Flags = RequestFlags.IfAbsent };
                new ClientSession(world, at[(int)(_puts % (ulong)at.Count)], this).Send(++_puts, put, timeoutMs: 1_000, latency: 50);
            }
        }

        public void Answered(SimHost host, ClientAnswer answer, uint crc)
        {
            // It looks whether the key is there.
        }
    }
}
