namespace Holdfast.Runtime.Data.Scripting;

/// <summary>Where a call ended up when a stuck round was split. Only calls of the same side start a round together.</summary>
internal enum SplitSide : byte
{
    /// <summary>It has not been in such a round.</summary>
    None,

    /// <summary>It didn't need what the round waited for.</summary>
    Released,

    /// <summary>It stayed. Its next round will probably be stuck too, and doesn't hold up its line.</summary>
    Stuck,
}
