using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>The requests into which operations on several keys are split. Each works on a local key as on a remote one.</summary>
internal static class SingleKeyCalls
{
    /// <summary>Executes a function on one key, which is its first argument. The reply stays valid.</summary>
    public static Reply Call(this Workspace workspace, Function function, params byte[][] arguments)
    {
        byte[] body = KeyContent.Call(function, arguments);
        Reply reply = workspace.Execute(new Request { Operation = function.Operation(), Key = arguments[0], Value = body });
        reply.Payload = reply.Payload.ToArray();
        return reply;
    }

    /// <summary>Reads the elements of an array. A failure stops the script, because a result that lacks members would be wrong.</summary>
    public static ResultReader ElementsOf(this Workspace workspace, Reply array)
    {
        workspace.Problem ??= array.Fault == FaultCode.None ? null : Encoding.UTF8.GetString(StoredErrors.Explain(array.Payload));
        var reader = new ResultReader(array.Fault == FaultCode.None ? array.Payload : default);
        _ = reader.TryRead(out _);
        return reader;
    }

    /// <summary>A key's current type and length; null and zero if it is absent.</summary>
    public static (KeyType? Type, long Count) Measure(this Workspace workspace, byte[] name)
    {
        Reply reply = workspace.Execute(new Request { Operation = Operation.Measure, Key = name });
        return !reply.Flags.HasFlag(ReplyFlags.Found) ? (null, 0)
            : (reply.Payload.IsEmpty ? KeyType.String : (KeyType)reply.Payload[0], reply.Number);
    }
}
