using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Placement;
using Holdfast.Redis;
using Holdfast.Transfer.Files;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>
/// Writes whole keys to a copy, as many in a transaction as it can well take. A collection that may take several transactions is built
/// under a staging key, and renamed by the last one.
/// </summary>
/// <param name="ahead">The keys that are newer than the rest of the copy.</param>
/// <param name="target">What the copy supports.</param>
/// <param name="positions">The revisions that the copy has got to in each partition; empty where all keys are to be taken for newer.</param>
/// <param name="write">Carries out commands as one change.</param>
internal sealed class KeyWriter(KeysAhead ahead, TargetFeatures target, ulong[] positions, KeyWriter.Transaction write)
{
    private const int MaxCommands = 4_000;

    /// <summary>A node with little memory buffers only a few MiB of a transaction.</summary>
    private const long MaxBytes = 1 << 20;

    private readonly List<KeyCommand> _commands = [];
    private long _bytes;

    /// <summary>The last key that was added, if more parts of it follow.</summary>
    private (byte[] Key, KeyType Type)? _unfinished;

    /// <summary>The key of which an earlier transaction wrote the first parts.</summary>
    private (byte[] Key, KeyType Type)? _continued;

    /// <summary>The key that was evicted between two of its parts.</summary>
    private byte[]? _evicted;

    /// <summary>Runs commands as one change. Returns false, and does nothing, if the staging key that they continue was evicted.</summary>
    public delegate Task<bool> Transaction(IReadOnlyList<KeyCommand> commands, (byte[] Key, KeyType Type)? continued);

    /// <summary>The staging key of a key.</summary>
    public static byte[] StagingOf(byte[] key) => StagingKey.Of(key, "copy");

    /// <summary>The commands that replace a key atomically, given its parts. Without parts, they delete it.</summary>
    public static List<KeyCommand> Replace(byte[] key, IEnumerable<KeySnapshot> parts, TargetFeatures target)
    {
        var old = new KeyCommands(key, target);
        old.Delete();
        return [.. old.Take(), .. parts.SelectMany(part => Build(key, part.Item!, part.DeadlineMs, target).Take())];
    }

    /// <summary>Adds a key, or the next part of a long one.</summary>
    public async Task AddAsync(KeySnapshot read)
    {
        (_, byte[] key, ListItem? item, ulong deadlineMs) = read;
        await (_bytes + item?.Value.Length > MaxBytes ? EndAsync() : Task.CompletedTask);
        if (item is not { From: > 0 })
        {
            // The pending commands may still continue an earlier key.
            await (_continued is null ? Task.CompletedTask : EndAsync());
            (_unfinished, _continued, _evicted) = (null, null, null);
        }

        if (item is null)
        {
            var commands = new KeyCommands(key, target);
            commands.Delete();
            Add(commands.Take());
            Add(ahead.Forget(key));
        }
        else if (_evicted is null)
        {
            await AddPiecesAsync(read, item, [.. CommandsOf(key, item, deadlineMs).Chunk(MaxCommands)]);
        }

        if (_commands.Count >= MaxCommands || _bytes >= MaxBytes)
        {
            await EndAsync();
        }
    }

    /// <summary>Writes what is left.</summary>
    public async Task EndAsync()
    {
        if (_commands.Count == 0)
        {
            return;
        }

        if (!await write(_commands, _continued is var (key, type) ? (StagingOf(key), type) : null))
        {
            // All pending commands belong to that key. Its next change has it copied whole again.
            (_evicted, _unfinished) = (_continued!.Value.Key, null);
            await write([ahead.Remove(_evicted)], continued: null);
        }

        _continued = _unfinished;
        _commands.Clear();
        _bytes = 0;
    }

    private async Task AddPiecesAsync(KeySnapshot read, ListItem item, KeyCommand[][] pieces)
    {
        (uint partition, byte[] key, _, _) = read;
        foreach (KeyCommand[] piece in pieces.SkipLast(1))
        {
            // A stream takes a command for each entry, which may be more than a transaction can have.
            Add([.. piece, ahead.Set(key, partition, revision: 0)]);
            _unfinished = (key, item.Type);
            await EndAsync();
            if (_evicted is not null)
            {
                return;
            }
        }

        Add(pieces.LastOrDefault([]));
        _unfinished = item.Next > 0 ? (key, item.Type) : null;
        ulong revision = Math.Max(item.Revision.Value, read.AheadUntil);
        bool isNewer = revision > positions.ElementAtOrDefault((int)partition);
        Add(isNewer || item.Next > 0 ? [ahead.Set(key, partition, item.Next > 0 ? 0 : revision)] : ahead.Forget(key));
    }

    private List<KeyCommand> CommandsOf(byte[] key, ListItem item, ulong deadlineMs)
    {
        if (item is { From: 0, Next: 0 } && Build(key, item, deadlineMs, target).Take() is { Count: <= MaxCommands } whole)
        {
            return whole;
        }

        var old = new KeyCommands(key, target);
        if (item.From == 0)
        {
            // The old value goes first, so that memory needn't hold both.
            old.Delete();
        }

        KeyCommands staged = Build(StagingOf(key), item, deadlineMs, target);
        if (item.Next == 0)
        {
            staged.Rename(key);
        }

        return [.. old.Take(), .. staged.Take()];
    }

    private static KeyCommands Build(byte[] key, ListItem item, ulong deadlineMs, TargetFeatures target)
    {
        var commands = new KeyCommands(key, target);
        if (item.Type == KeyType.String)
        {
            commands.Put(item.Value);
        }
        else if (item.Type == KeyType.Json)
        {
            commands.Delete();
            commands.SetDocument(ListedDocuments.TextOf(item));
        }
        else
        {
            commands.Count = item.From;
            commands.TryEdit(item.Value, isPart: true);
        }

        if (item.Next == 0 && deadlineMs > 0)
        {
            commands.ExpireAt(deadlineMs);
        }

        return commands;
    }

    private void Add(IEnumerable<KeyCommand> commands)
    {
        foreach (KeyCommand command in commands)
        {
            _commands.Add(command);
            _bytes += command.Bytes;
        }
    }
}
