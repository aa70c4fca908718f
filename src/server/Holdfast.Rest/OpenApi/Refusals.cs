namespace Holdfast.Rest.OpenApi;

/// <summary>The statuses of problems that kinds of calls have in common.</summary>
internal static class Refusals
{
    /// <summary>Whatever is asked: the call is malformed, against the rules for browsers, or the node is not ready.</summary>
    public static readonly int[] OfAll = [400, 403, 503];

    /// <summary>Where a user is asked for: it isn't logged in, or its limit is reached.</summary>
    public static readonly int[] OfUsers = [401, 429];

    /// <summary>The body is too large, or in a form that is not read.</summary>
    public static readonly int[] OfBodies = [413, 415];

    /// <summary>Reads of the store.</summary>
    public static readonly int[] OfReads = [504];

    /// <summary>Writes to the store, by name or not.</summary>
    public static readonly int[] OfWrites = [409, 422, 504, 507];

    /// <summary>Writes with a body and a condition.</summary>
    public static readonly int[] OfConditions = [.. OfWrites, .. OfBodies, 412];

    /// <summary>Changes of the cluster, its nodes and its users.</summary>
    public static readonly int[] OfChanges = [404, 409, .. OfBodies, 501, 504];
}
