using System.Buffers;

namespace Holdfast.Api;

/// <summary>A client's command or transaction, as a <see cref="TrafficTap"/> reports it.</summary>
/// <param name="client">The client's address and port.</param>
public sealed class ObservedCommand(string client)
{
    /// <summary>Further keys of a command are left out, which bounds the cost of measuring it.</summary>
    public const int MaxKeys = 1_000;

    private readonly List<byte[]> _keys = new(capacity: 1);

    /// <summary>The client's address and port.</summary>
    public string Client { get; } = client;

    /// <summary>The command's name; <c>exec</c> or <c>batch</c> for a transaction.</summary>
    public string Name { get; set; } = "";

    /// <summary>Its keys as they are stored, with the prefix of their database.</summary>
    public IReadOnlyList<byte[]> Keys => _keys;

    /// <summary>Whether it may change a key.</summary>
    public bool IsWrite { get; set; }

    /// <summary>Whether it may wait for another client, so that its duration says nothing about the server.</summary>
    public bool MayBlock { get; set; }

    /// <summary>The size of its request and reply.</summary>
    public long Bytes { get; set; }

    /// <summary>When it arrived, in µs of a monotonic clock. All commands of one client use the same clock.</summary>
    public long StartMicros { get; set; }

    /// <summary>When it got its reply.</summary>
    public long EndMicros { get; set; }

    /// <summary>Describes a native request; null if it is not a read or write of keys.</summary>
    public static ObservedCommand? Of(in Request request, string client, long nowMicros)
    {
        if (!request.Operation.HasKey() || !RequestCounts.IsTimed(request.Operation))
        {
            return null;
        }

        var command = new ObservedCommand(client) { Name = request.Row().Command, Bytes = request.EncodedBytes, StartMicros = nowMicros };
        if (request.Operation != Operation.Batch)
        {
            command.AddKeys(request);
            return command;
        }

        ReadOnlySpan<byte> rest = request.Value;
        for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            command.AddKeys(operation);
        }

        return command;
    }

    /// <summary>Adds a stored key, up to <see cref="MaxKeys"/>.</summary>
    public void AddKey(ReadOnlySpan<byte> key)
    {
        if (_keys.Count < MaxKeys && key.Length <= Limits.MaxKeyBytes)
        {
            _keys.Add(key.ToArray());
        }
    }

    private void AddKeys(in Request operation)
    {
        OperationRow row = operation.Row();
        IsWrite |= row.IsWrite;
        if (operation.Operation is Operation.Call or Operation.Query && CallBody.TryRead(operation.Value, out CallBody call))
        {
            ArgumentReader arguments = call.Arguments;
            for (int i = 0; i < call.KeyCount; i++)
            {
                AddKey(arguments.Next());
            }
        }
        else if (row.HasKey)
        {
            AddKey(operation.Key);
            if (row.Keys == KeyUse.Two)
            {
                AddKey(operation.Value);
            }
        }
    }
}
