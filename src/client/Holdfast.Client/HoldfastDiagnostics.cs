namespace Holdfast.Client;

/// <summary>What the client tells OpenTelemetry and others that listen, under OpenTelemetry's names for databases.</summary>
public static class HoldfastDiagnostics
{
    /// <summary>
    /// The name of the client's meter, whose <c>db.client.operation.duration</c> is how long calls took, retries included, and of its activity source, which has an activity for
    /// each call.
    /// </summary>
    public const string Name = "Holdfast.Client";
}
