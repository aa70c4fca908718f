using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>Encodes calls that are not frequent.</summary>
public static class CallBodies
{
    /// <summary>The <see cref="CallBody"/> of a function whose first argument is its only key.</summary>
    public static byte[] Of(Function function, params byte[][] arguments)
    {
        byte[] body = new byte[CallBody.HeaderBytes + arguments.Sum(static argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, function, keys: 1, arguments.Length);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        return body;
    }
}
