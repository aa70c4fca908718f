namespace Holdfast.Api;

/// <summary>What is general about a fault.</summary>
/// <param name="Code">The fault.</param>
/// <param name="Name">The name that users see, such as <c>no-leader</c>.</param>
/// <param name="HttpStatus">The status that it is answered with over HTTP.</param>
/// <param name="RedisText">
/// What Redis says of it, or would; where that ends with a space, the detail follows. Null where Redis has no words for it.
/// </param>
public sealed record FaultRow(FaultCode Code, string Name, int HttpStatus, string? RedisText = null)
{
    /// <summary>Whether it is the result of a request that was carried out as far as it can be: asking again gives the same.</summary>
    public bool IsResult { get; init; }

    /// <summary>Whether the same request may well succeed a moment later, here or elsewhere.</summary>
    public bool IsPassing { get; init; }

    /// <summary>Whether one operation is at fault where it fails a batch.</summary>
    public bool IsOfOperation { get; init; }
}
