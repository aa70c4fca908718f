namespace Holdfast.Verify;

/// <summary>A Redis command that a client sent in a pipeline, with its outcome.</summary>
/// <param name="Name">GET, SET, MSET, INCR, RPUSH, LRANGE (of the whole list) or DEL.</param>
/// <param name="Keys">Its keys, which only this client writes.</param>
/// <param name="Value">What SET, MSET and RPUSH write; unique.</param>
public sealed record PipelineCommand(string Name, IReadOnlyList<string> Keys, string Value = "")
{
    /// <summary>Its outcome. Without a reply that is unknown.</summary>
    public OperationOutcome Outcome { get; init; } = OperationOutcome.Unknown;

    /// <summary>The reply as text: the elements of a list with spaces between them, and empty for a missing key.</summary>
    public string Reply { get; init; } = "";

    /// <summary>Whether it may change its keys.</summary>
    public bool IsWrite => Name is not ("GET" or "LRANGE");

    /// <summary>The command as it is sent.</summary>
    /// <param name="nameOf">Gives the name that a key has in the cluster.</param>
    public IEnumerable<string> Words(Func<string, string> nameOf) => Name switch
    {
        "SET" or "MSET" or "RPUSH" => Keys.SelectMany(key => (string[])[nameOf(key), Value]).Prepend(Name),
        "LRANGE" => [Name, nameOf(Keys[0]), "0", "-1"],
        _ => [Name, nameOf(Keys[0])],
    };

    /// <inheritdoc/>
    public override string ToString() => $"{string.Join(' ', Words(static key => key))} -> " + Outcome switch
    {
        OperationOutcome.Done => $"'{Reply}'",
        OperationOutcome.Unknown => "unknown",
        _ => "not applied",
    };
}
