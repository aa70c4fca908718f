using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Input;

public sealed class ArgumentTests
{
    [Theory]
    [InlineData(@"id:\377", true)]
    [InlineData(@"id:\355\240\200", true)]
    [InlineData(@"id:\357\277\275", false)]
    public async Task An_argument_is_refused_if_it_is_not_UTF_8(string bytes, bool isRefused)
    {
        Ended ended = await Tool.RunAsync("sh", ["-c", """exec "$@" put "$(printf "$0")" '' --help""", bytes, .. Repository.Command]);

        Assert.Equal(isRefused, ended.Error.Contains("argument 2 is not valid UTF-8", StringComparison.Ordinal));
    }
}
