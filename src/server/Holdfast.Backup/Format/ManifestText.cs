using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Backup.Format;

/// <summary>A manifest as a file: one line of JSON, and one with its checksum.</summary>
internal static class ManifestText
{
    /// <summary>The file's content.</summary>
    public static byte[] Write(BackupManifest manifest)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(manifest, ManifestJson.Default.BackupManifest);
        return [.. json, (byte)'\n', .. Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(json))), (byte)'\n'];
    }

    /// <summary>Reads a manifest.</summary>
    /// <exception cref="DamagedBackupException">It isn't what was written.</exception>
    public static BackupManifest Read(string name, ReadOnlySpan<byte> content)
    {
        int end = content.IndexOf((byte)'\n');
        if (end < 0 || !content[(end + 1)..].TrimEnd((byte)'\n').SequenceEqual(Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(content[..end])))))
        {
            throw new DamagedBackupException(name, "the file is damaged");
        }

        try
        {
            BackupManifest manifest = JsonSerializer.Deserialize(content[..end], ManifestJson.Default.BackupManifest)!;
            return manifest.Format <= BackupManifest.NewestFormat
                ? manifest
                : throw new DamagedBackupException(name,
                    $"the backup has format {manifest.Format}, but this version reads only formats up to {BackupManifest.NewestFormat}: "
                    + $"upgrade Holdfast");
        }
        catch (JsonException malformed)
        {
            throw new DamagedBackupException(name, $"the manifest can't be parsed: {malformed.Message}");
        }
    }
}

/// <summary>A file of a backup can't be used; the message names it.</summary>
public sealed class DamagedBackupException(string file, string why) : Exception($"{file}: {why}")
{
    /// <summary>The file's name in the store.</summary>
    public string File => file;

    /// <summary>What is wrong with it.</summary>
    public string Why => why;

    /// <summary>Whether the message already names what can be restored in its place.</summary>
    internal bool IsOffer { get; init; }
}

/// <summary>How manifests are written: names in snake_case, kinds in kebab-case.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(KebabCase<BackupKind>), typeof(KebabCase<UserChangeKind>), typeof(KebabCase<PartitionBy>)])]
[JsonSerializable(typeof(BackupManifest))]
internal sealed partial class ManifestJson : JsonSerializerContext;
