namespace Holdfast.Rest.Tests.Hosting;

public sealed class InternalErrorTests
{
    [Fact]
    public async Task An_unexpected_exception_fails_its_request_and_shows_in_the_metrics()
    {
        await using RestHost host = await RestHost.StartAsync(new RestOptions { Joining = () => throw new FormatException("secret") });
        Answer failed = await host.SendAsync("GET", "/v1/cluster");

        Assert.Equal(500, failed.Status);
        Assert.Contains("internal-error", failed.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", failed.Text, StringComparison.Ordinal);
        Assert.Contains("holdfast_internal_errors_total 1\n", (await host.SendAsync("GET", "/metrics")).Text, StringComparison.Ordinal);
    }
}
