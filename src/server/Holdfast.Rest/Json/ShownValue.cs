namespace Holdfast.Rest.Json;

/// <summary>What an answer shows of a pair's value.</summary>
internal enum ShownValue
{
    /// <summary>All of it.</summary>
    Whole,

    /// <summary>Its size and first bytes.</summary>
    Beginning,

    /// <summary>Nothing.</summary>
    None,
}
