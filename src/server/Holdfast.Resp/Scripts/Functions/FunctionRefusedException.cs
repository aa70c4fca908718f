namespace Holdfast.Resp.Scripts.Functions;

/// <summary>What a client wants with libraries can't be done. The message is Redis' own, without <c>ERR</c>.</summary>
internal sealed class FunctionRefusedException(string message) : Exception(message);
