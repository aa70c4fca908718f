using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Commands;

namespace Holdfast.Resp.Tests.Commands;

public sealed class CommandTableTests
{
    public static TheoryData<string> FullNames => [.. CommandTable.All.Concat(CommandTable.All.SelectMany(spec => spec.Subcommands)).Select(spec => spec.FullName)];

    [Theory]
    [MemberData(nameof(FullNames))]
    public void A_row_is_found_in_any_case_and_is_whole(string fullName)
    {
        CommandSpec? spec = CommandTable.FindByFullName(Encoding.ASCII.GetBytes(fullName.ToUpperInvariant()));
        Assert.NotNull(spec);
        Assert.Equal(fullName, spec.FullName);
        Assert.NotEqual(0, spec.Arity);
        Assert.Matches("^[0-9]+\\.[0-9]+\\.[0-9]+$", spec.Since);
        Assert.NotEmpty(spec.Summary);
        Assert.NotEmpty(spec.Group);
        Assert.Equal(spec.Keys.First > 0, !string.IsNullOrEmpty(spec.Keys.Access));

        // What works on data is known by what it does; what asks all partitions names no key. Redis counts LOLWUT as a read.
        Assert.Equal(spec.IsData, spec.Keys.First > 0 || spec.OverPartitions || fullName == "lolwut");
    }

    [Fact]
    public void A_row_has_its_keys_where_its_function_says() =>
        Assert.All(CommandTable.Rows.Where(spec => spec.Function != Function.None), spec =>
        {
            FunctionSignature signature = spec.Function.Signature();
            Assert.True(signature.StartsWithKey == (spec.Keys.First == spec.FirstArgument), $"StartsWithKey of {spec.Function} is wrong");
            Assert.True(signature.Variadic || spec.Keys.CountAt == 0, $"{spec.Function} counts its keys, so it is Variadic");
        });

    // Redis clients are checked by the row's key flags, and native clients by the function's Access.
    [Fact]
    public void A_function_requires_at_least_the_rights_to_keys_that_its_row_does() =>
        Assert.All(CommandTable.Rows.Where(spec => spec.Function != Function.None), spec =>
        {
            OperationRow row = spec.Function.Row();
            Assert.Equal((spec.FullName, KeyAccess.None), (spec.FullName, spec.Keys.Needs & ~row.Access));
            if (spec.Keys.Last != spec.Keys.First || spec.Keys.CountAt > 0)
            {
                Assert.Equal((spec.FullName, KeyAccess.None), (spec.FullName, spec.Keys.OtherNeeds & ~row.OtherAccess));
            }
        });

    [Theory]
    [InlineData("")]
    [InlineData("ge")]
    [InlineData("gett")]
    [InlineData("get\0")]
    [InlineData("\0get")]
    [InlineData("g%t")]
    [InlineData("an-unreasonably-long-name")]
    [InlineData("client|nothing")]
    [InlineData("get|client")]
    public void Other_names_are_not_found(string name) => Assert.Null(CommandTable.FindByFullName(Encoding.Latin1.GetBytes(name)));
}
