using System.Text;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Transfer.Replay;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Inventory;

/// <summary>Something that a cluster holds besides its keys. Export files contain its JSON, so members can only be added.</summary>
/// <param name="Item">Its kind, which decides what other members it has.</param>
/// <param name="Name">Its name; for the revision, the cluster's ID.</param>
internal sealed record InventoryRecord(InventoryItem Item, string Name)
{
    /// <summary>The member of a JSON record that holds it.</summary>
    public const string Member = "$holdfast";

    /// <summary>The value of a setting, or the rules of a user.</summary>
    public string? Value { get; init; }

    /// <summary>The code of a library.</summary>
    public byte[]? Code { get; init; }

    /// <summary>The arguments of an index's <c>FT.CREATE</c>, starting with its name.</summary>
    public byte[][]? Arguments { get; init; }

    /// <summary>The aliases of an index.</summary>
    public byte[][]? Aliases { get; init; }

    /// <summary>The cluster's highest revision, or that of an etcd keyspace in its last part.</summary>
    public long? Revision { get; init; }

    /// <summary>A part of an etcd keyspace.</summary>
    public KeyspacePart? Part { get; init; }

    /// <summary>Whether it is all of an etcd keyspace that has only a revision.</summary>
    [JsonIgnore]
    public bool IsEmptyKeyspace => Part is { IsFirst: true, Keys: [], Leases: [] } && Revision is not null;

    /// <summary>Whether a file may contain it.</summary>
    [JsonIgnore]
    public bool IsValid => Item switch
    {
        InventoryItem.Revision => Revision is > 0 and < long.MaxValue / 2,
        InventoryItem.Functions => Code is not null,
        InventoryItem.Indexes => Arguments is [_, ..] && !Arguments.Concat(Aliases ?? []).Any(static word => word is null),
        InventoryItem.Etcd => Part is not null && !Part.Keys.Any(static key => key is null) && SpaceName.TryParse(Name, out _)
            && Revision is null or (> 0 and < long.MaxValue / 2),
        InventoryItem.Settings => Value is not null,
        _ => false,
    };

    /// <summary>The Redis commands that create a library or an index; none for other items.</summary>
    public IReadOnlyList<byte[][]> ToCommands() => Item switch
    {
        InventoryItem.Functions => [[Word("FUNCTION"), Word("LOAD"), Word("REPLACE"), Code!]],
        InventoryItem.Indexes =>
        [
            [Word("FT.CREATE"), .. Arguments!],
            .. (Aliases ?? []).Select(alias => (byte[][])[Word("FT.ALIASUPDATE"), alias, Arguments![0]]),
        ],
        _ => [],
    };

    public override string ToString() => (Item, SkipReport.Shown(Encoding.UTF8.GetBytes(Name))) switch
    {
        (InventoryItem.Revision, _) => "the highest revision",
        (InventoryItem.Functions, var name) => $"the function library {name}",
        (InventoryItem.Indexes, var name) => $"the search index {name}",
        (InventoryItem.Etcd, var name) => $"the etcd keyspace {name}",
        (InventoryItem.Settings, var name) => $"the setting {name}",
        (_, var name) => $"the user {name}",
    };
}

/// <summary>Some leases and keys of an etcd keyspace. A key's lease is in the same part or an earlier one.</summary>
internal sealed record KeyspacePart(bool IsFirst, KeyspaceProtection Protection, SpaceLease[] Leases, SpaceKeyValue[] Keys);

/// <summary>Whom an etcd keyspace refuses, from the weakest to the strongest.</summary>
[JsonConverter(typeof(KebabCase<KeyspaceProtection>))]
internal enum KeyspaceProtection
{
    /// <summary>Clients can read it without a login.</summary>
    Open,

    /// <summary>The cluster's users keep anonymous clients out.</summary>
    Login,

    /// <summary>It is private.</summary>
    Private,
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(InventoryRecord))]
internal sealed partial class InventoryJson : JsonSerializerContext;
