using System.Text.Json;
using Holdfast.Redis;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>Compares JSON documents by value. The order of members doesn't count, because Redis changes it when it deletes one.</summary>
internal sealed class DocumentComparer(ServerPair pair, Action<KeyMetadata, DifferenceKind, string, int> differs)
{
    private static readonly JsonDocumentOptions Options = new() { MaxDepth = JsonSource.Options.MaxDepth };

    public async Task CompareAsync(KeyMetadata[] keys, CancellationToken cancellationToken)
    {
        if (keys.Length == 0)
        {
            return;
        }

        foreach (KeyMetadata key in keys)
        {
            pair.There.Add("JSON.GET", key.Key, ".");
            pair.Here.Add("TYPE", key.Key);
            pair.Here.Add("JSON.GET", key.Key, ".");
        }

        await Task.WhenAll(pair.There.SendAsync(cancellationToken), pair.Here.SendAsync(cancellationToken));
        foreach (KeyMetadata key in keys)
        {
            RedisReply there = await pair.There.ReadAsync(cancellationToken);
            RedisReply type = await pair.Here.ReadAsync(cancellationToken);
            RedisReply here = await pair.Here.ReadAsync(cancellationToken);
            if (here.IsError && !type.IsError && type.Text != key.Type)
            {
                differs(key, DifferenceKind.Type, $"a JSON document on the old server, a {type.Text} in the cluster", 0);
            }
            else if (there.IsError || here.IsError)
            {
                differs(key, DifferenceKind.Unseen, there.IsError ? there.Text! : here.Text!, 0);
            }
            else if (there.IsNull != here.IsNull)
            {
                differs(key, there.IsNull ? DifferenceKind.MissingThere : DifferenceKind.MissingHere, "", 0);
            }
            else if (StringValues.Compare(there.Bytes, here.Bytes) is { } how && !HaveSameValue(there.Bytes, here.Bytes))
            {
                var hash = default(HashCode);
                hash.AddBytes(there.Bytes);
                differs(key, DifferenceKind.Value, how, hash.ToHashCode());
            }
        }
    }

    private static bool HaveSameValue(ReadOnlyMemory<byte> there, ReadOnlyMemory<byte> here)
    {
        try
        {
            using var left = JsonDocument.Parse(there, Options);
            using var right = JsonDocument.Parse(here, Options);
            return JsonElement.DeepEquals(left.RootElement, right.RootElement);
        }
        catch (JsonException)
        {
            // The old server's document is deeper than any that a cluster can hold.
            return false;
        }
    }
}
