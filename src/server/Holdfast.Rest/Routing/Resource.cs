using Holdfast.Rest.Calls;
using Holdfast.Rest.OpenApi;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Routing;

/// <summary>Answers a call and returns null, or returns why it does not.</summary>
internal delegate ValueTask<Problem?> Handler(RestCall call);

/// <summary>What one method of a resource does.</summary>
/// <param name="Method">The method's name.</param>
/// <param name="Needs">What a user must be allowed to do.</param>
/// <param name="Handler">Who answers.</param>
/// <param name="Doc">What the API's description says of it.</param>
/// <param name="IsWrite">Whether it changes keys or the cluster, so that its errors tell the outcome.</param>
internal sealed record Verb(string Method, Right Needs, Handler Handler, CallDoc Doc, bool IsWrite = false)
{
    /// <summary>Whether its problems say what is wrong as <c>error</c>, too.</summary>
    public bool TellsError { get; init; }

    /// <summary>Whether its handler does little besides one request about one key, so that an event loop's thread may run it.</summary>
    public bool IsBrief { get; init; }
}

/// <summary>What stands at a path, by method.</summary>
internal sealed class Resource(params Verb[] verbs)
{
    /// <summary>All that it does.</summary>
    public IReadOnlyList<Verb> Verbs => verbs;

    /// <summary>The methods that it has, as <c>Allow</c> lists them.</summary>
    public string Allow { get; } = string.Join(", ", verbs.Select(verb => verb.Method));

    /// <summary>What a method does; null when it is not one of this resource.</summary>
    public Verb? Find(string method)
    {
        foreach (Verb verb in verbs)
        {
            if (string.Equals(verb.Method, method, StringComparison.Ordinal))
            {
                return verb;
            }
        }

        return null;
    }
}
