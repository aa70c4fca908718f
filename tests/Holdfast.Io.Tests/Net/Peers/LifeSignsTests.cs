using System.Net;
using Holdfast.Net.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Peers;

/// <summary>What others hear while the loop has no time to say anything.</summary>
public sealed class LifeSignsTests
{
    [Fact]
    public void A_peer_hears_the_last_signs_again_while_the_loop_stands_still()
    {
        using var there = new PeerEnd();
        using var here = new PeerEnd();
        PeerHandle peer = here.Open(there.Address);
        StandStill(
            here,
            () =>
            {
                here.Transport.Keep(peer, LifeSign.Heartbeat, [1]);
                here.Transport.Keep(peer, LifeSign.Answer, [2]);
                here.Transport.Keep(peer, LifeSign.Heartbeat, [3, 3]);
            },
            () => there.Received.DistinctBy(frame => frame.Length).Count() == 2);

        Assert.All(there.Received, frame => Assert.True(frame is [2] or [3, 3]));
    }

    [Fact]
    public void What_is_not_to_be_said_any_more_is_not_repeated()
    {
        using var there = new PeerEnd();
        using var here = new PeerEnd();
        PeerHandle peer = here.Open(there.Address);
        StandStill(
            here,
            () =>
            {
                here.Transport.Keep(peer, LifeSign.Heartbeat, [1]);
                here.Transport.Keep(peer, LifeSign.Answer, [2]);
                here.Transport.Keep(peer, LifeSign.Heartbeat, default);
            },
            () => there.Received.Count >= 3);

        Assert.All(there.Received, frame => Assert.Equal([2], frame));
    }

    [Fact]
    public void A_peer_that_was_away_hears_them_once_it_is_back()
    {
        var there = new PeerEnd();
        using var here = new PeerEnd();
        string address = there.Address;
        PeerHandle peer = here.Open(address);
        void Keep() => here.Transport.Keep(peer, LifeSign.Heartbeat, [1]);
        StandStill(here, Keep, () => !there.Received.IsEmpty);
        there.Dispose();

        using var back = new PeerEnd(IPEndPoint.Parse(address).Port);
        StandStill(here, Keep, () => !back.Received.IsEmpty);
    }

    /// <summary>Signs are repeated for a while only, so what is kept is kept anew until it was heard.</summary>
    private static void StandStill(PeerEnd here, Action keep, Func<bool> isHeard) => here.Test.OnLoop(() => Eventually.True(
        () =>
        {
            keep();
            return SpinWait.SpinUntil(isHeard, millisecondsTimeout: 300);
        },
        "the signs are repeated"));
}
