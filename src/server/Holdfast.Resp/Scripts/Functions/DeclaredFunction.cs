using Holdfast.Lua;

namespace Holdfast.Resp.Scripts.Functions;

/// <summary>A function that a library has registered.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Description">What it says that it does; null when it doesn't.</param>
/// <param name="Flags">What it says of itself.</param>
/// <param name="Callback">The function itself, good for the run in which the library was loaded.</param>
internal sealed record DeclaredFunction(string Name, byte[]? Description, ScriptFlags Flags, LuaValue Callback);
