namespace Holdfast.Transfer.Input;

/// <summary>Names of fields and settings as people write them: <c>max-memory</c>, <c>MaxMemory</c> and <c>MAX_MEMORY</c> are one.</summary>
internal static class LooseName
{
    /// <summary>What all spellings of a name have in common.</summary>
    public static string Of(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();
}
