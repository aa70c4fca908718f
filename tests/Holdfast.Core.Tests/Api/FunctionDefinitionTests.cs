using Holdfast.Primitives;

namespace Holdfast.Api.Tests;

/// <summary>Logs and requests hold calls of functions, so their definitions are frozen in Functions.txt.</summary>
public sealed class FunctionDefinitionTests
{
    private static readonly string LevelAdvice = $"""
        The feature level is the first one at which every node knows the function. A new function needs a level that no release has,
        which is above {Release.Newest.Level}, even if its data type is older. With a released level, a cluster would accept the function
        during a rolling upgrade, and each older node would stop at that log entry. See docs/internals/adding-a-command.md.
        """;

    private static readonly string[] Frozen = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Api", "Functions.txt"));

    private static IEnumerable<string> Defined => FunctionTable.All.Select(Describe);

    [Fact]
    public void Every_function_is_frozen()
    {
        string[] missing = [.. Defined.Except(Frozen)];
        Assert.True(missing.Length == 0, $"""
            tests/Holdfast.Core.Tests/Api/Functions.txt lacks these lines. For a new function, check its level and then add its line:

            {string.Join('\n', missing)}

            {LevelAdvice}
            """);
    }

    [Fact]
    public void No_frozen_function_is_changed_or_removed()
    {
        string[] lost = [.. Frozen.Except(Defined)];
        Assert.True(lost.Length == 0, $"""
            These definitions have changed. Stored logs and older nodes depend on them, so give the new behavior a new function:

            {string.Join('\n', lost)}
            """);
    }

    [Fact]
    public void No_function_is_added_to_a_released_level()
    {
        int count = FunctionTable.All.Count(static function => function.Row().Level <= Release.Newest.Level);
        Assert.True(count == Release.Newest.Functions, $"{count} functions have no Level, or a released one.\n{LevelAdvice}");
    }

    [Fact]
    public void At_most_one_level_is_unreleased() => Assert.InRange(FeatureLevels.Newest, Release.Newest.Level, Release.Newest.Level + 1);

    [Fact]
    public void Every_function_has_a_definition_with_a_level_that_this_version_reaches() => Assert.All(FunctionTable.All, function =>
    {
        Assert.True(function.Row().Place != OperationPlace.None, $"{function} has no Read or Write attribute");
        Assert.InRange(function.Row().Level, 0U, FeatureLevels.Newest);
        Assert.True(function.Signature().Keys > 0, $"{function} needs a key, which decides its partition");
    });

    // An edit stores the result of other commands, and gets their events from Function.Notify.
    [Fact]
    public void Every_write_declares_its_keyspace_event() => Assert.All(FunctionTable.All.Except([Function.Edit]), function =>
        Assert.True(function.Event() != KeyEvent.Unknown, $"{function} needs the option Event; see docs/internals/adding-a-command.md"));

    [Theory]
    [InlineData(Function.None)]
    [InlineData((Function)ushort.MaxValue)]
    public void An_unused_number_has_no_definition(Function function) => Assert.Equal(OperationPlace.None, function.Row().Place);

    private static string Describe(Function function)
    {
        OperationRow row = function.Row();
        FunctionSignature signature = function.Signature();
        string?[] parts =
        [
            $"{(int)function} {function} \"{row.Name}\" keys={signature.Keys} arguments={signature.Arguments}",
            signature.Variadic ? "variadic" : null,
            signature.Seeded ? "seeded" : null,
            row.IsWrite ? $"write needs={row.Needs}" : "read",
            $"access={row.Access},{row.OtherAccess}",
            row.NeedsTime ? "time" : null,
            row.ShowsValues ? "values" : null,
            row.IsCheck ? "check" : null,
            row.Place == OperationPlace.Both ? null : $"only={row.Place}",
            row.Command == row.Name ? null : $"acl={row.Command}",
        ];
        return string.Join(' ', parts.OfType<string>());
    }
}
