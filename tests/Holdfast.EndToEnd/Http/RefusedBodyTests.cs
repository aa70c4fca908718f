using System.Net;
using Holdfast.EndToEnd.Harness;

namespace Holdfast.EndToEnd.Http;

[Collection(SteadyCluster.Name)]
[Trait("Tier", "Extended")]
public sealed class RefusedBodyTests(SteadyCluster steady)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_HTTP_2_client_that_withholds_its_body_still_gets_the_refusal(bool expectsContinue)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, Expect100ContinueTimeout = Patience.Bound });
        var body = new WithheldContent();
        using var request = new HttpRequestMessage(HttpMethod.Put, $"http://{steady.Nodes.AddressOf(0)}/v1/kv/withheld?unknown=1")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { ExpectContinue = expectsContinue },
            Content = body,
        };

        using HttpResponseMessage response = await http.SendAsync(request).WaitAsync(Patience.Bound);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Equal(!expectsContinue, body.WasRequested);
    }

    private sealed class WithheldContent : HttpContent
    {
        public bool WasRequested { get; private set; }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            WasRequested = true;

            // The client would otherwise keep the headers in its buffer until the body begins.
            await stream.FlushAsync(cancellationToken);
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 5;
            return true;
        }
    }
}
