namespace Holdfast.Transfer.Files;

/// <summary>The file formats, as <c>--format</c> names them.</summary>
internal enum FileFormat
{
    /// <summary>Objects with a "key" and a "value", or one whose names are the keys.</summary>
    Json,

    Csv,

    /// <summary>What <c>consul kv export</c> writes.</summary>
    Consul,

    /// <summary>What <c>etcdctl get</c> writes with <c>-w json</c> or <c>-w fields</c>.</summary>
    Etcd,

    /// <summary>Commands of Redis.</summary>
    Redis,

    /// <summary>An append-only file of Redis.</summary>
    Aof,
}
