namespace Holdfast.Keyspace;

/// <summary>
/// What belongs to the call that a keyspace is running. A <see cref="LongCall"/> has its own, and swaps it in for each slice.
/// </summary>
internal sealed class CallFrame(LongCall? owner = null)
{
    /// <summary>The long call; null for the keyspace's own frame.</summary>
    public LongCall? Owner => owner;

    public EditPool Edits { get; } = new();

    public WorkMeter Meter { get; } = new();

    public ResultBuffer Result { get; } = new();

    /// <summary>See <see cref="CallRunner.Work"/>.</summary>
    public long Work { get; set; }

    /// <summary>The <see cref="Command.ResultLimit"/> of a write, or the <see cref="KeyspaceOptions.ReadResultLimit"/> of a read.</summary>
    public int ResultLimit { get; set; }

    /// <summary>Whether an element was left out of the result, because it alone exceeds <see cref="ResultLimit"/>.</summary>
    public bool HasOmittedElement { get; set; }

    /// <summary>Whether the call is no part of a command from the log.</summary>
    public bool IsQuery { get; set; }

    /// <summary>The clock of a query; zero for a write.</summary>
    public ulong QueryMs { get; set; }
}
