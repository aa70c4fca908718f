using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Sentinel;

/// <summary>Derives the messages that Redis Sentinel would publish from two views of the cluster.</summary>
internal static class SentinelEvents
{
    private const string Switch = "+switch-master";
    private const string Down = "+sdown";
    private const string Up = "-sdown";
    private const string AgreedDown = "+odown";
    private const string NewReplica = "+slave";
    private const string NewSentinel = "+sentinel";

    private static readonly byte[][] Channels =
        [.. new[] { Switch, Down, Up, AgreedDown, NewReplica, NewSentinel }.Select(static name => Encoding.ASCII.GetBytes(name))];

    /// <summary>Whether a subscription receives any event. Patterns do so only on the Sentinel port.</summary>
    public static bool Matches(ChannelKind kind, ReadOnlySpan<byte> name, bool isOnSentinelPort)
    {
        foreach (byte[] channel in Channels)
        {
            if (kind == ChannelKind.Pattern
                ? isOnSentinelPort && GlobPattern.Matches(name, channel)
                : kind == ChannelKind.Channel && name.SequenceEqual(channel))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The events for one master name, in Redis's order.</summary>
    /// <param name="before">The view that subscribers know.</param>
    /// <param name="after">The current view.</param>
    /// <param name="guess">A master that clients got while there was no leader. They must switch too.</param>
    /// <param name="name">The master name.</param>
    /// <param name="onSentinelPort">Which port the subscribers use.</param>
    public static IEnumerable<(string Channel, string Text)> Between(
        SentinelView before, SentinelView after, SentinelInstance? guess, string name, bool onSentinelPort)
    {
        (SentinelInstance old, SentinelInstance master) = (before.Master, after.Master);
        bool isSwitch = old.Address != master.Address;
        bool hasFailed = isSwitch && after.IsSilent(old.Node);
        if (isSwitch ? hasFailed && !old.IsDown : old.IsDown != master.IsDown)
        {
            yield return (old.IsDown ? Up : Down, Describe(old, name));
        }

        if (hasFailed)
        {
            yield return (AgreedDown, $"{Describe(old, name)} #quorum {after.Quorum}/{after.Quorum}");
        }

        if ((isSwitch ? old : guess) is { } replaced && replaced.Address != master.Address)
        {
            yield return (Switch, $"{name} {replaced.Address} {master.Address}");
        }

        SentinelInstance[] known = [.. before.Replicas, .. before.OtherSentinels(onSentinelPort)];
        SentinelInstance[] current = [.. after.Replicas, .. after.OtherSentinels(onSentinelPort)];
        IEnumerable<(string, SentinelInstance)> changes =
        [
            .. current.SelectMany(instance => ChangesOf(Find(known, instance), instance)),
            .. from instance in known
               where !instance.IsDown && after.Nodes.Find(instance.Node.View.Id) is null
               select (Down, instance),
        ];
        foreach ((string channel, SentinelInstance instance) in changes)
        {
            yield return (channel, $"{Describe(instance, name)} @ {name} {master.Address}");

            // A former master keeps its clients, so the state of the main port matters too.
            if (channel is Down or Up && instance.Role == SentinelInstance.Replica && instance.Port != instance.Node.ClientPort)
            {
                yield return (channel, $"{Describe(instance.AtMainPort(), name)} @ {name} {master.Address}");
            }
        }
    }

    private static SentinelInstance? Find(SentinelInstance[] instances, SentinelInstance wanted) =>
        Array.Find(instances, instance => instance.Role == wanted.Role && instance.Node.View.Id == wanted.Node.View.Id);

    private static IEnumerable<(string, SentinelInstance)> ChangesOf(SentinelInstance? old, SentinelInstance instance)
    {
        if (old?.Address != instance.Address)
        {
            yield return (instance.Role == SentinelInstance.Replica ? NewReplica : NewSentinel, instance);
        }

        if (instance.IsDown != (old?.IsDown ?? false))
        {
            yield return (instance.IsDown ? Down : Up, instance);
        }
    }

    private static string Describe(SentinelInstance instance, string name) =>
        $"{instance.Role} {instance.NameUnder(name)} {instance.Address}";
}
