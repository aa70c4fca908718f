using Holdfast.Redis;
using Holdfast.Workbench.Bench.Workload;

namespace Holdfast.Workbench.Bench.Connections;

/// <summary>Operations as Redis commands.</summary>
internal static class RespCommands
{
    /// <summary>Appends a command.</summary>
    public static void Add(this RedisWriter writer, in BenchOperation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.Read:
                writer.Raw("*2\r\n$3\r\nGET\r\n"u8);
                writer.Bulk(operation.Key.Span);
                break;
            case OperationKind.Increment:
                writer.Raw("*2\r\n$4\r\nINCR\r\n"u8);
                writer.Bulk(operation.Key.Span);
                break;
            case OperationKind.Update or OperationKind.Insert:
                writer.Raw("*3\r\n$3\r\nSET\r\n"u8);
                writer.Bulk(operation.Key.Span);
                writer.Bulk(operation.Value.Span);
                break;
            default:
                throw new ArgumentException($"the Redis protocol does not support {operation.Kind.Name()}", nameof(operation));
        }
    }
}
