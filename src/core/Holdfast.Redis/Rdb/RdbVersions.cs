namespace Holdfast.Redis;

/// <summary>The versions of the RDB format that can be read. Redis and Valkey share those up to 11.</summary>
internal static class RdbVersions
{
    /// <summary>That of Redis 8.10.</summary>
    public const int NewestOfRedis = 15;

    /// <summary>That of Valkey 9.0 and 9.1.</summary>
    public const int Valkey = 80;

    private const byte HashOfValkey = 22;

    /// <summary>The type that a type byte stands for; null if it is unknown.</summary>
    public static RdbType? TypeOf(byte code, bool isValkey) =>
        isValkey && code == HashOfValkey ? RdbType.ValkeyHashOfFieldsThatExpire
        : code > (isValkey ? HashOfValkey : (byte)RdbType.TemplateHash) ? null
        : (RdbType)code is RdbType.String or RdbType.Module or RdbType.Array
            || RdbValueReader.TypeOf((RdbType)code) is not null ? (RdbType)code
        : null;
}
