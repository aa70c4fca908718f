using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Locks;

namespace Holdfast.Runtime.Tests.Data.Locks;

public class RequestAgesTests
{
    // A commit without its age would wait for the locks of its own script.
    [Fact]
    public void A_commit_carries_an_age_that_was_taken_before_the_time_was_known()
    {
        var clock = new ClusterClock { Others = 2 };
        TransactionAge age = new RequestAges(clock, new NodeId(1), engine: 0).Next();
        byte[] effects = Fakes.Requests.Encode(RequestAges.Stamp(new Request { Operation = Operation.Effects }, age));

        Assert.Equal(0UL, clock.UnixMs);
        Assert.Equal(age, RequestAges.Of(new Request { Operation = Operation.Batch, Value = effects }));
    }
}
