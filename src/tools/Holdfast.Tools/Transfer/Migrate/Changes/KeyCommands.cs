using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>The commands that repeat the changes of a key on another server, with the key's database. Not thread-safe.</summary>
internal sealed class KeyCommands
{
    /// <summary>A word that no key contains.</summary>
    public static readonly RedisWord UniqueWord = $"holdfast:{Guid.NewGuid():N}";

    private readonly List<KeyCommand> _commands = [];
    private readonly CommandSequence _sequence;

    public KeyCommands(byte[] key, TargetFeatures target = default) => _sequence = new CommandSequence(
        KeyDatabase.NameOf(key).ToArray(), target, UniqueWord, words => _commands.Add(new KeyCommand(key, KeyDatabase.Of(key), words)));

    /// <summary>See <see cref="CommandSequence.Elements"/>.</summary>
    public long Count { get => _sequence.Elements; set => _sequence.Elements = value; }

    /// <summary>The commands, of which the last may have been taken by now.</summary>
    public List<KeyCommand> Take()
    {
        _sequence.Flush();
        return _commands;
    }

    /// <summary>Removes the key.</summary>
    public void Delete() => _sequence.Delete();

    /// <summary>Gives the key another name in its database.</summary>
    public void Rename(byte[] destination) => _sequence.Add("RENAME", KeyDatabase.NameOf(destination).ToArray());

    /// <summary>Gives the key a string.</summary>
    public void Put(ReadOnlyMemory<byte> value) => _sequence.Add("SET", value);

    /// <summary>Gives an absent key a JSON document.</summary>
    public void SetDocument(byte[] json) => _sequence.Add("JSON.SET", "$", json);

    /// <summary>Sets when the key expires; zero is never.</summary>
    public void ExpireAt(ulong deadlineMs) => _ = deadlineMs == 0 ? _sequence.Add("PERSIST") : _sequence.Add("PEXPIREAT", (long)deadlineMs);

    /// <summary>See <see cref="CommandSequence.TryAddLog"/>.</summary>
    public bool TryEdit(ReadOnlySpan<byte> log, bool isPart = false) => _sequence.TryAddLog(log, isPart);
}
