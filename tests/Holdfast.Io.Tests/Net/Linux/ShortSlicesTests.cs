using Holdfast.Net.Linux;
using Holdfast.Primitives;

namespace Holdfast.Net.Tests.Linux;

public sealed class ShortSlicesTests
{
    [Fact]
    public void A_thread_has_short_slices_while_they_are_on_and_does_not_pass_them_on()
    {
        (ulong before, ulong on, ulong ofChild, ulong off) = (0, 0, 0, 0);
        RunOnNewThread(() =>
        {
            var slices = new ShortSlices();
            before = ShortSlices.CurrentNanoseconds;
            slices.Switch(isOn: true);
            slices.AddCallingThread();
            on = ShortSlices.CurrentNanoseconds;
            RunOnNewThread(() => ofChild = ShortSlices.CurrentNanoseconds);
            slices.Switch(isOn: false);
            off = ShortSlices.CurrentNanoseconds;
        });

        // A kernel before 6.12 reports zero throughout.
        ulong expected = before == 0 || Backend.IsPortable ? before : ShortSlices.SliceNanoseconds;
        Assert.Equal((expected, before, before), (on, ofChild, off));
    }

    private static void RunOnNewThread(ThreadStart work)
    {
        var thread = new Thread(work);
        thread.Start();
        thread.Join();
    }
}
