using System.Globalization;
using System.Text.Json;
using Holdfast.Transfer.Input;

namespace Holdfast.Transfer.Files;

/// <summary>Another tool's JSON format for records, with base64 values and fields of its own.</summary>
internal sealed record JsonDialect
{
    /// <summary>Of <c>consul kv export</c>, and of Consul's <c>GET /v1/kv/?recurse</c>.</summary>
    public static JsonDialect Consul { get; } = new()
    {
        Program = "Consul",
        Marks = ["key", "value", "flags"],
        Counters = ["lockindex", "createindex", "modifyindex"],
        Others = ["session", "namespace", "partition"],
    };

    /// <summary>Of <c>etcdctl get -w json</c>.</summary>
    public static JsonDialect Etcd { get; } = new()
    {
        Program = "etcdctl",
        Marks = ["key", "createrevision", "modrevision"],
        Counters = ["createrevision", "modrevision", "version"],
        Others = ["value", "lease"],
        HasKeysInBase64 = true,
        LeavesOutEmpty = true,
    };

    /// <summary>The program's name.</summary>
    public required string Program { get; init; }

    /// <summary>The members that each object has.</summary>
    public required string[] Marks { get; init; }

    /// <summary>Members that say when and how often the record was written.</summary>
    public required string[] Counters { get; init; }

    /// <summary>Members that an object may have.</summary>
    public required string[] Others { get; init; }

    public bool HasKeysInBase64 { get; init; }

    /// <summary>Whether a record without a value has an empty one.</summary>
    public bool LeavesOutEmpty { get; init; }

    /// <summary>The dialect of an object with these members; null for none.</summary>
    public static JsonDialect? Of(IReadOnlyCollection<string> names) => Consul.Fits(names) ? Consul : Etcd.Fits(names) ? Etcd : null;

    /// <summary>Whether no dialect has an object with these members, whatever others follow.</summary>
    public static bool IsNone(IReadOnlyCollection<string> names) => !names.All(Consul.Has) && !names.All(Etcd.Has);

    /// <summary>Whether a member says something that an import loses: flags, a lease or a session. Without one it is 0 or null.</summary>
    public bool IsLoss(string name, in Utf8JsonReader value) => !Counters.Contains(LooseName.Of(name))
        && value.TokenType != JsonTokenType.Null
        && !(value.TokenType is JsonTokenType.Number or JsonTokenType.String && decimal.TryParse(value.ValueSpan, CultureInfo.InvariantCulture, out decimal number) && number == 0);

    /// <summary>Adds what each record of the dialect says by being one.</summary>
    public void Complete(RawRecord record)
    {
        record.Set(RecordField.Encoding, "base64"u8.ToArray());
        if (HasKeysInBase64)
        {
            record.Set(RecordField.KeyEncoding, "base64"u8.ToArray());
        }

        if (LeavesOutEmpty && !record.Has(RecordField.Value))
        {
            record.Set(RecordField.Value, []);
        }
    }

    private bool Fits(IReadOnlyCollection<string> names) =>
        names.All(Has) && Marks.All(mark => names.Any(name => LooseName.Of(name) == mark));

    private bool Has(string name) =>
        LooseName.Of(name) is var loose && (Marks.Contains(loose) || Counters.Contains(loose) || Others.Contains(loose));
}
