using Holdfast.Api;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Whether a call is whole, and asked for in the way that its function needs.</summary>
internal static class CallCheck
{
    /// <summary>Why the call is refused; null when it is not. Where its keys are is for others to check.</summary>
    public static Fault? Refuse(in Request request, OperationRow row)
    {
        if (request.Value.Length > Limits.MaxBatchBytes)
        {
            return RequestCheck.Fault(FaultCode.ValueTooLarge, LimitErrors.ArgumentsTooLong);
        }

        if (!CallBody.TryRead(request.Value, out CallBody body) || !body.Arguments.Next().SequenceEqual(request.Key))
        {
            return RequestCheck.Fault(FaultCode.BadRequest,
                "the command is malformed, or its first argument is not the key of the request");
        }

        if (request.Operation.IsWrite() != row.IsWrite)
        {
            return RequestCheck.Fault(FaultCode.BadRequest,
                "wrong operation for this command: use Call for a command that writes, and Query for a read-only command");
        }

        if (body.KeyCount > Limits.MaxCallKeys && body.Function is not (Function.MSet or Function.Absent
            or Function.MGet or Function.Del or Function.Exists or Function.Touch))
        {
            return RequestCheck.Fault(FaultCode.ValueTooLarge, LimitErrors.TooManyKeys);
        }

        ArgumentReader arguments = body.Arguments;
        for (int i = 0; i < body.KeyCount; i++)
        {
            if (arguments.Next().Length is 0 or > Limits.MaxKeyBytes)
            {
                return RequestCheck.Fault(FaultCode.InvalidKey, $"a key must have 1 to {Limits.MaxKeyBytes} bytes");
            }
        }

        return null;
    }
}
