using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Libraries;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Control.Libraries;

public sealed class LibraryRecordsTests
{
    [Fact]
    public void Reading_a_change_allocates_only_the_libraries_that_it_puts()
    {
        var state = new SystemSnapshot();
        LibraryRecords.Apply(state, new LibraryUpdate { Version = 1, Put = { Enumerable.Range(10, 90).Select(i => RecordOf($"l{i}")) } });
        FunctionLibraries before = LibraryRecords.Read(state.Libraries, FunctionLibraries.None);
        LibraryRecords.Apply(state, new LibraryUpdate { Version = 2, Removed = { "l20" }, Put = { RecordOf("l30"), RecordOf("l405") } });

        FunctionLibraries after = LibraryRecords.Read(state.Libraries, before);

        Assert.Equal(state.Libraries.Libraries.Select(static record => record.Name), after.All.Select(static library => library.Name));
        IEnumerable<FunctionLibrary> created = after.All.Except<FunctionLibrary>(before.All, ReferenceEqualityComparer.Instance);
        Assert.Equal(["l30", "l405"], created.Select(static library => library.Name));
    }

    [Fact]
    public void Skipping_the_unchanged_records_gives_the_same_libraries_and_size()
    {
        (var state, var records, var random, long bytes) = (new SystemSnapshot(), new SystemRecords(), new SeededRandom(1), 0);
        for (ulong version = 1; version <= 300; version++)
        {
            var update = new LibraryUpdate { Version = version, RemovesAll = random.Chance(0.02), Removed = { $"l{random.Next(30)}" } };
            update.Put.AddRange(Enumerable.Range(0, random.Next(3)).Select(_ => RecordOf($"l{random.Next(30)}")));

            bytes += LibraryRecords.Apply(state, update);
            records.SetLibraries(state.Libraries);

            Assert.Equal(LibraryRecords.Read(state.Libraries, FunctionLibraries.None).All, records.Libraries.All);
            Assert.Equal(state.Libraries.CalculateSize(), bytes);
        }
    }

    private static LibraryRecord RecordOf(string name) => new() { Name = name, Text = ByteString.CopyFromUtf8(name) };
}
