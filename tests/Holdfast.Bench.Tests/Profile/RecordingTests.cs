namespace Holdfast.Bench.Profile.Tests;

public sealed class RecordingTests
{
    private const string Text = """
        *** START PGO Data, max index = 1 ***
        @@@ codehash 0xE5AC79E4 methodhash 0x1EAEC7CB ilSize 0x0000002F records 0x00000004
        MethodName: Shop.Cart.Add
        Signature: instance void  (class System.Object)
        Schema InstrumentationKind 386 ILOffset 7 Count 1 Other 13
        5 1
        Schema InstrumentationKind 514 ILOffset 9 Count 1 Other 0
        7 0
        Schema InstrumentationKind 130 ILOffset 20 Count 1 Other 2147483648
        300 0
        Schema InstrumentationKind 195 ILOffset 20 Count 3 Other 2147483648
        TypeHandle: Shop.Book, Shop
        TypeHandle: UNKNOWN
        TypeHandle: NULL
        *** END PGO Data ***
        """;

    [Fact]
    public void Counts_and_samples_are_parsed_and_other_probes_are_skipped()
    {
        RecordedMethod method = Assert.Single(Recording.Parse(Text.Split('\n')));

        Assert.Equal(("Shop.Cart.Add", 0x2F), (method.Name, method.IlSize));
        Assert.Equal(
            [
                (ProbeKind.EdgeCount, 7, 13, (1L << 32) + 5),
                (ProbeKind.CallCount, 20, int.MinValue, 300),
                (ProbeKind.Types, 20, int.MinValue, 300),
            ],
            method.Probes.Select(probe => (probe.Kind, probe.IlOffset, probe.Other, probe.Count)));
        Assert.Equal(["Shop.Book, Shop", "UNKNOWN"], method.Probes[2].Samples);
    }

    [Fact]
    public void A_recording_that_is_cut_off_after_any_line_is_refused()
    {
        string[] lines = Text.Split('\n');

        Assert.All(Enumerable.Range(0, lines.Length), kept => Assert.Throws<FormatException>(() => Recording.Parse(lines[..kept])));
    }

    [Fact]
    public void Merged_samples_are_weighted_by_the_number_of_calls()
    {
        static RecordedMethod Calls(long count, string type) => Method(new Probe(ProbeKind.Types, 20, 0, count, [type, type]));

        Probe merged = RecordedMethod.Merge([Calls(100, "Pen"), Calls(300, "Book"), Calls(0, "Ink")]).Single().Probes.Single();

        Assert.Equal(400, merged.Count);
        Assert.Equal([.. Enumerable.Repeat("Book", 24), .. Enumerable.Repeat("Pen", 8)], merged.Samples);
    }

    [Fact]
    public void Recordings_with_other_probes_than_the_busiest_one_are_left_out()
    {
        static RecordedMethod Branch(int target, long count) => Method(new Probe(ProbeKind.EdgeCount, 7, target, count, []));

        Probe merged = RecordedMethod.Merge([Branch(40, 5), Branch(13, 100), Branch(13, 20)]).Single().Probes.Single();

        Assert.Equal((13, 120), (merged.Other, merged.Count));
    }

    private static RecordedMethod Method(Probe probe) => new("Shop.Cart.Add", "instance void  ()", IlSize: 10, [probe]);
}
