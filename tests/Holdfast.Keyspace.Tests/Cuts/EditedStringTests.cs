using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Cuts;

/// <summary>A cut of a string that is larger than the memory for cuts.</summary>
public sealed class EditedStringTests : IDisposable
{
    private const int Length = 100_003;

    private static readonly TransactionId Id = new(1, 2);

    private readonly BareStore _keys = new();
    private readonly RecordEditor _editor;
    private readonly string _before;

    public EditedStringTests()
    {
        _editor = new RecordEditor(Store);
        _keys.Put("long", string.Concat(Enumerable.Range(0, Length).Select(static i => (char)('a' + (i % 23)))));
        _before = _keys.List();
        Store.Cuts.MaxBytes = 90_000;
        Store.Cuts.Begin(Id);
    }

    private RecordStore Store => _keys.Store;

    private KeyTarget Target => Store.Locate(default, "long"u8);

    public void Dispose() => _keys.Dispose();

    [Fact]
    public void Each_cut_keeps_its_value_through_edits_commits_and_rollbacks()
    {
        var random = new SeededRandom(1);
        for (ulong round = 0; round < 40; round++)
        {
            (var later, string expected) = (new TransactionId(2, round), _keys.List());
            Store.Cuts.Begin(later);
            for (int step = 0; step < 4; step++)
            {
                Action? end = random.Next(3) switch { 0 => Store.Commit, 1 => Store.RollBack, _ => null };
                if (end is not null)
                {
                    Store.BeginUndoable();
                }

                Edit(random);
                Edit(random);
                end?.Invoke();
                Assert.Equal(_before, _keys.List(Id));
                Assert.Equal(expected, _keys.List(later));
            }

            Store.Cuts.End(later);
        }
    }

    [Fact]
    public void A_string_of_the_same_name_after_a_flush_does_not_affect_the_cut()
    {
        Overwrite(0, 10);
        Store.Flush();
        _keys.Put("long", new string('-', 5_000));
        Overwrite(100, 10);
        _keys.Delete("long");

        Assert.Equal(_before, _keys.List(Id));
    }

    [Theory]
    [InlineData("deleted")]
    [InlineData("replaced")]
    [InlineData("overwritten")]
    public void The_cut_is_lost_when_the_whole_value_goes(string how)
    {
        Overwrite(0, 10);
        Action change = how switch
        {
            "deleted" => () => _keys.Delete("long"),
            "replaced" => () => _keys.Put("long", new string('-', Length)),
            _ => () => Overwrite(0, Length),
        };

        change();

        Assert.Equal(nameof(CutLoss.TooMuchChanged), _keys.List(Id));
    }

    private void Edit(SeededRandom random)
    {
        switch (random.Next(5))
        {
            case 0:
                _editor.Append(Target.Place, Target.Record, "more"u8);
                break;
            case 1:
                _editor.SetDeadline(Target.Place, Target.Record, (ulong)random.Next(1_000, 2_000));
                break;
            default:
                Overwrite(random.Chance(0.5) ? random.Next(Length) : Target.Record.ValueLength - random.Next(30), random.Next(1, 30));
                break;
        }
    }

    private void Overwrite(int offset, int count)
    {
        Record record = _editor.BeginOverwrite(Target.Record, Math.Max(Target.Record.ValueLength, offset + count), count);
        _editor.Overwrite(record, offset, [.. Enumerable.Repeat((byte)('A' + (offset % 26)), count)]);
        _editor.EndOverwrite(record);
    }
}
