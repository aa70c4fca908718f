using Holdfast.Access;
using Holdfast.Resp.Commands;

namespace Holdfast.Resp.Tests.Manual;

public sealed class CommandPageTests
{
    private const string Regenerate = "HOLDFAST_REWRITE=1 dotnet test tests/Holdfast.Resp.Tests --filter CommandPage";

    private readonly List<CommandNote> _notes =
        CommandNote.Parse(File.ReadLines(Checkout.PathOf("tests/Holdfast.Resp.Tests/Manual/Differences.txt")));

    [Fact]
    public void The_page_is_current()
    {
        string path = Checkout.PathOf("docs/reference/redis-commands.md");
        string page = CommandPage.Generate(_notes);
        if (Environment.GetEnvironmentVariable("HOLDFAST_REWRITE") == "1")
        {
            File.WriteAllText(path, page);
        }

        Assert.True(File.ReadAllText(path).ReplaceLineEndings("\n") == page, $"redis-commands.md is out of date. Run: {Regenerate}");
    }

    [Fact]
    public void The_page_has_one_row_for_every_command()
    {
        string[] lines = CommandPage.Generate(_notes).Split('\n');
        Assert.All(CommandPage.Commands, row =>
            Assert.Single(lines, line => line.StartsWith($"| {CommandPage.NameOf(row.FullName)} |", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_command_is_noted_as_missing_only_if_the_table_lacks_it() =>
        Assert.All(_notes, note =>
            Assert.Equal(note.Kind != CommandNote.Missing, CommandTable.Rows.Any(row => row.FullName == note.Command)));

    [Fact]
    public void A_rule_can_name_every_command_of_Holdfast_and_of_Redis() =>
        Assert.DoesNotContain(
            CommandTable.Rows.Select(row => row.FullName).Concat(_notes.Select(note => note.Command)),
            name => !CommandNames.Contains(name));

    [Fact]
    public void Every_command_has_categories_that_agree_with_its_traits() => Assert.All(CommandTable.Rows, row =>
    {
        bool Has(CommandCategories category) => row.Word.Categories.HasFlag(category);
        Assert.True(Has(row.IsFast ? CommandCategories.Fast : CommandCategories.Slow), row.FullName);
        Assert.True(row.IsWrite == Has(CommandCategories.Write), row.FullName);
        Assert.True(!row.Traits.HasFlag(CommandTraits.Admin) || Has(CommandCategories.Admin), row.FullName);
    });

    [Fact]
    public void Every_difference_that_migrate_check_reports_has_a_note() =>
        Assert.Empty(CommandPage.Commands
            .Where(row => row.Limits.Length > 0)
            .Select(row => row.FullName)
            .Except(_notes.Select(note => note.Command)));
}
