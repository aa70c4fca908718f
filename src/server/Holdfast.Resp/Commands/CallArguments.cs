using Holdfast.Api;

namespace Holdfast.Resp.Commands;

/// <summary>The arguments of a function that a command makes up, unlike those of <see cref="FunctionCommands"/>.</summary>
/// <param name="Function">The function.</param>
/// <param name="Keys">The keys, which go first.</param>
/// <param name="Others">The other arguments.</param>
internal sealed record CallArguments(Function Function, IReadOnlyList<byte[]> Keys, IReadOnlyList<byte[]> Others)
{
    /// <summary>The request for it.</summary>
    public Request ToRequest()
    {
        byte[] body = new byte[CallBody.HeaderBytes + Keys.Concat(Others).Sum(argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, Function, Keys.Count, Keys.Count + Others.Count);
        foreach (byte[] argument in Keys.Concat(Others))
        {
            writer.Add(argument);
        }

        return new Request { Operation = Function.Operation(), Key = Keys[0], Value = body };
    }
}
