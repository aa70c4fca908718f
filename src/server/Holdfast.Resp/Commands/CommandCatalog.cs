using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Access;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>The commands of a process by the names that its clients use, which <c>rename-command</c> can change. Immutable.</summary>
internal sealed class CommandCatalog
{
    private readonly CommandIndex _index;
    private readonly Dictionary<CommandSpec, CommandIndex> _subcommands = new(ReferenceEqualityComparer.Instance);

    private CommandCatalog(Dictionary<string, CommandSpec> byName)
    {
        _index = new CommandIndex(byName);
        HashSet<int> kept = [.. byName.Values.Select(static spec => spec.Number)];
        All = [.. CommandTable.All.Where(spec => kept.Contains(spec.Number))];
        foreach (CommandSpec container in All.Where(static spec => spec.Subcommands.Count > 0))
        {
            _subcommands[container] = new CommandIndex(ByName(container.Subcommands));
        }

        // It covers only the differences, so that nodes of versions with different commands can agree.
        string differences = string.Join('\n', byName.Where(static named => named.Key != named.Value.Name)
            .Select(static named => $"{named.Value.Name} {named.Key}")
            .Concat(CommandTable.All.Where(spec => !kept.Contains(spec.Number)).Select(static spec => spec.Name))
            .Order(StringComparer.Ordinal));
        Fingerprint = differences.Length == 0 ? null
            : BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.ASCII.GetBytes(differences)));
    }

    /// <summary>All commands, by their original names.</summary>
    public static CommandCatalog Standard { get; } = new(ByName(CommandTable.All));

    /// <summary>The commands that are not disabled, each container once.</summary>
    public IReadOnlyList<CommandSpec> All { get; }

    /// <summary>Equal on nodes that rename and disable the same commands in the same way; null if none is renamed or disabled.</summary>
    public ulong? Fingerprint { get; }

    /// <summary>Applies renames in their order. An empty new name disables the command.</summary>
    /// <exception cref="FormatException">A rename is not valid. The message shows no name, which may be a secret.</exception>
    public static CommandCatalog Of(IReadOnlyList<(string Name, string NewName)> renames)
    {
        if (renames.Count == 0)
        {
            return Standard;
        }

        Dictionary<string, CommandSpec> byName = ByName(CommandTable.All);
        foreach ((string name, string newName) in renames.Select(static pair => (Lower(pair.Name), Lower(pair.NewName))))
        {
            if (!byName.Remove(name, out CommandSpec? spec) && !IsOnlyInRedis(name))
            {
                throw new FormatException("no such command, or it is already renamed");
            }

            if (newName.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                throw new FormatException("the new name must be printable ASCII text");
            }

            if (spec is not null && newName.Length > 0 && !byName.TryAdd(newName, spec))
            {
                throw new FormatException("a command with the new name already exists");
            }
        }

        return new CommandCatalog(byName);
    }

    /// <summary>The row that a command belongs to; null when there is none.</summary>
    public CommandSpec? Find(in RespCommand command)
    {
        CommandSpec? spec = _index.Find(command[0]);
        return spec is { Subcommands.Count: > 0 } && command.Count > 1 ? _subcommands[spec].Find(command[1]) : spec;
    }

    /// <summary>The container that a command's name names; null when it names none.</summary>
    public CommandSpec? FindContainer(in RespCommand command) => _index.Find(command[0]) is { Subcommands.Count: > 0 } spec ? spec : null;

    /// <summary>The row of a name such as <c>get</c> or <c>client|id</c>; null when there is none.</summary>
    public CommandSpec? FindByFullName(ReadOnlySpan<byte> name)
    {
        int separator = name.IndexOf((byte)'|');
        if (separator < 0)
        {
            return _index.Find(name);
        }

        return _index.Find(name[..separator]) is { Subcommands.Count: > 0 } container
            ? _subcommands[container].Find(name[(separator + 1)..])
            : null;
    }

    private static string Lower(string name) => name.ToLowerInvariant();

    private static Dictionary<string, CommandSpec> ByName(IEnumerable<CommandSpec> specs) => specs.ToDictionary(static spec => spec.Name);

    // Configurations often disable commands that Holdfast doesn't have, such as REPLICAOF.
    private static bool IsOnlyInRedis(string name) =>
        (CommandNames.IsRedisCommand(name) || UnsupportedFamilies.Find(Encoding.ASCII.GetBytes(name)) is not null)
        && !CommandTable.All.Any(spec => spec.Name == name);
}
