namespace Holdfast.Redis;

/// <summary>What an RDB file says besides keys, by the byte before it.</summary>
internal enum RdbCode : byte
{
    /// <summary>The field names that compact hashes share, with their ID.</summary>
    HashTemplate = 242,

    /// <summary>Metadata that modules of Redis attach to the next key. Valkey uses this code for slot imports.</summary>
    KeyMetadata = 243,

    /// <summary>How many keys a slot of a cluster has, and how many of them expire.</summary>
    SlotSizes = 244,

    /// <summary>A library of functions.</summary>
    Library = 245,

    /// <summary>Something that a module keeps.</summary>
    ModuleAux = 247,

    /// <summary>How long the next key was not used.</summary>
    Idle = 248,

    /// <summary>How often the next key was used.</summary>
    Frequency = 249,

    /// <summary>A name and a value.</summary>
    Note = 250,

    /// <summary>How many keys the database has, and how many of them expire.</summary>
    Sizes = 251,

    /// <summary>When the next key expires, in ms.</summary>
    DeadlineMs = 252,

    /// <summary>When the next key expires, in seconds.</summary>
    Deadline = 253,

    /// <summary>The database of the keys that follow.</summary>
    Database = 254,

    /// <summary>The end, and the checksum.</summary>
    End = 255,
}
