using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>Runs a call.</summary>
internal delegate ApplyStatus FunctionBody(ref CallContext call);

/// <summary>The length to which a call pads its key's value, judging by its arguments.</summary>
internal delegate long FunctionReach(CallContext call);

/// <summary>Lists the bytes of its key's string that a call may read or overwrite, even if the string grows first.</summary>
internal delegate void FunctionRanges(CallContext call, List<(long Start, long End)> ranges);

/// <summary>The code of a function, and what the keyspace must know before it runs that code.</summary>
internal sealed record FunctionImplementation(Function Function, FunctionBody Run)
{
    /// <summary>
    /// For a function on strings, the index of the first key that must be a string or absent. The same holds for all later keys.
    /// </summary>
    public int? FirstString { get; init; }

    /// <summary>Whether it checks the type of its key itself, after its arguments, once it follows Redis 8.</summary>
    public bool ChecksArgumentsFirst { get; init; }

    /// <summary>For a write that overwrites a part of a string and may pad it, as SETBIT does.</summary>
    public FunctionReach? Reach { get; init; }

    /// <summary>For a function that uses only parts of one string, and never replaces or deletes a long one.</summary>
    public FunctionRanges? Ranges { get; init; }

    /// <summary>For a write that may take long, and for a slow query. The work of other writes must be bounded by their request.</summary>
    public WriteEffort? Effort { get; init; }

    /// <summary>Whether it belongs to a collection type that clients see.</summary>
    public bool IsOfCollection { get; init; }
}
