namespace Holdfast.Resp.Scripts.Functions;

/// <summary>A library with what it has registered.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Text">Its text, as somebody loaded it.</param>
/// <param name="Functions">Its functions.</param>
internal sealed record LoadedLibrary(string Name, ReadOnlyMemory<byte> Text, IReadOnlyList<LoadedFunction> Functions);

/// <summary>A function of a library.</summary>
/// <param name="Script">What runs.</param>
/// <param name="Description">What it says that it does; null when it doesn't.</param>
internal sealed record LoadedFunction(StoredScript Script, byte[]? Description);
