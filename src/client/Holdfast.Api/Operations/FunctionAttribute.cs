namespace Holdfast.Api;

/// <summary>
/// Defines a <see cref="Function"/>. Options without a comment mean what they do in <see cref="OperationRow"/> and
/// <see cref="FunctionSignature"/>. They are fields, because reflection would compile a stub for each property setter.
/// </summary>
/// <param name="name">The name in lower case, with a space before a subcommand.</param>
/// <param name="keys">The minimum number of keys.</param>
/// <param name="arguments">The minimum number of other arguments.</param>
[AttributeUsage(AttributeTargets.Field)]
internal abstract class FunctionAttribute(string name, int keys, int arguments) : Attribute
{
    /// <summary>The feature level of a function that the previous release lacks. Its nodes would stop at such a log entry.</summary>
    public uint Level;

    public bool Variadic;

    public bool Seeded;

    public bool StartsWithKey = true;

    /// <summary>The command that ACL rules know the function by, if that is not its name.</summary>
    public string? Command;

    public OperationPlace Place = OperationPlace.Both;

    public FunctionSignature Signature => new(keys, arguments, Variadic, Seeded, StartsWithKey);

    public virtual OperationRow ToRow()
    {
        var row = new OperationRow(name, Place, KeyUse.One) { Level = Level };
        return Command is null ? row : row with { Command = Command };
    }
}

/// <summary>Defines a function that changes nothing.</summary>
[AttributeUsage(AttributeTargets.Field)]
internal class ReadAttribute(string name, int keys, int arguments) : FunctionAttribute(name, keys, arguments)
{
    public KeyAccess Access = KeyAccess.Read;

    public bool ShowsValues;

    public bool IsCheck;

    public override OperationRow ToRow() => base.ToRow() with
    {
        Access = Access,
        OtherAccess = KeyAccess.Read,
        ShowsValues = ShowsValues,
        IsCheck = IsCheck,
        Refuses = ~(RequestFlags.Stale | UseMeasures.NoTouch),
    };
}

/// <summary>Defines a function that may change its keys, and therefore goes through the log.</summary>
[AttributeUsage(AttributeTargets.Field)]
internal class WriteAttribute(string name, int keys, int arguments) : FunctionAttribute(name, keys, arguments)
{
    public KeyAccess Access = KeyAccess.Both;

    public KeyAccess OtherAccess = KeyAccess.Read;

    public WriteNeed Needs = WriteNeed.Value;

    public bool NeedsTime;
    public bool IsAdmin;

    /// <summary>The event that Redis publishes for a key that the function changes.</summary>
    public KeyEvent Event;

    public override OperationRow ToRow() => base.ToRow() with
    {
        IsWrite = true,
        IsAdmin = IsAdmin,
        Access = Access,
        OtherAccess = OtherAccess,
        Needs = Needs,
        NeedsTime = NeedsTime,
        Refuses = ~RequestFlags.None,
    };
}

/// <summary>
/// Defines a read of a space. The etcd front end checks rights on the keys within a space, so other callers must be admins. Batches and
/// scripts can't contain calls on spaces.
/// </summary>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class SpaceReadAttribute(string name) : ReadAttribute(name, keys: 1, arguments: 1)
{
    public override OperationRow ToRow() => base.ToRow() with { IsAdmin = true, Place = OperationPlace.Request };
}

/// <summary>Defines a write to a space, with the same restrictions as a <see cref="SpaceReadAttribute"/>.</summary>
[AttributeUsage(AttributeTargets.Field)]
internal sealed class SpaceWriteAttribute : WriteAttribute
{
    public SpaceWriteAttribute(string name)
        : base(name, keys: 1, arguments: 1) => Event = KeyEvent.None;

    public override OperationRow ToRow() => base.ToRow() with { IsAdmin = true, Place = OperationPlace.Request };
}
