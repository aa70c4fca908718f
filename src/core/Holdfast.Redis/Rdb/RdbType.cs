namespace Holdfast.Redis;

/// <summary>How a value is written, as the byte before it says.</summary>
internal enum RdbType : byte
{
    /// <summary>A string.</summary>
    String = 0,

    /// <summary>A count and so many strings.</summary>
    List = 1,

    /// <summary>A count and so many strings.</summary>
    Set = 2,

    /// <summary>A count and so many members, each with its score in digits.</summary>
    SortedSetOfDigits = 3,

    /// <summary>A count and so many fields, each with its value.</summary>
    Hash = 4,

    /// <summary>A count and so many members, each with its score as an f64.</summary>
    SortedSet = 5,

    /// <summary>What a module keeps, in pieces that tell how long they are.</summary>
    Module = 7,

    /// <summary>A string that is a <see cref="ZipMapReader"/>'s.</summary>
    HashZipMap = 9,

    /// <summary>A string that is a <see cref="ZipListReader"/>'s, as are the next two.</summary>
    ListZipList = 10,

    /// <summary>A string with whole numbers.</summary>
    IntegerSet = 11,

    /// <summary>See <see cref="ListZipList"/>.</summary>
    SortedSetZipList = 12,

    /// <summary>See <see cref="ListZipList"/>.</summary>
    HashZipList = 13,

    /// <summary>A count and so many <see cref="ListZipList"/>.</summary>
    ListOfZipLists = 14,

    /// <summary>A stream, as are <see cref="Stream2"/> and <see cref="Stream3"/>, which say more.</summary>
    Stream = 15,

    /// <summary>A string that is a <see cref="ListPackReader"/>'s, as is the next.</summary>
    HashListPack = 16,

    /// <summary>See <see cref="HashListPack"/>.</summary>
    SortedSetListPack = 17,

    /// <summary>A count and so many parts: 1 and an element, or 2 and a <see cref="ListPackReader"/>'s string.</summary>
    ListOfListPacks = 18,

    /// <summary>See <see cref="Stream"/>.</summary>
    Stream2 = 19,

    /// <summary>A string that is a <see cref="ListPackReader"/>'s.</summary>
    SetListPack = 20,

    /// <summary>See <see cref="Stream"/>.</summary>
    Stream3 = 21,

    /// <summary>As <see cref="HashOfFieldsThatExpire"/>, whose deadlines are told whole, without the earliest one before them.</summary>
    EarlyHashOfFieldsThatExpire = 22,

    /// <summary>As <see cref="HashListPackOfFieldsThatExpire"/>, without the earliest deadline before it.</summary>
    EarlyHashListPackOfFieldsThatExpire = 23,

    /// <summary>The earliest deadline, a count, and so many fields, each with its deadline before it and its value behind it.</summary>
    HashOfFieldsThatExpire = 24,

    /// <summary>The earliest deadline, and a string that is a <see cref="ListPackReader"/>'s: fields, values and deadlines.</summary>
    HashListPackOfFieldsThatExpire = 25,

    /// <summary>See <see cref="Stream"/>.</summary>
    Stream4 = 26,

    /// <summary>See <see cref="Stream"/>.</summary>
    Stream5 = 27,

    /// <summary>A sparse array of Redis 8.8.</summary>
    Array = 28,

    /// <summary>A compact hash of Redis 8.10: its field names, and a listpack with a template's ID and the values.</summary>
    CompactHashListPack = 29,

    /// <summary>A <see cref="CompactHashListPack"/> without the names, which its template has.</summary>
    TemplateHashListPack = 30,

    /// <summary>A compact hash: its field names, and a string for each value.</summary>
    CompactHash = 31,

    /// <summary>A <see cref="CompactHash"/> with a template's ID instead of the names.</summary>
    TemplateHash = 32,

    /// <summary>A count, and so many fields, each with its value and its deadline behind it. Valkey writes 22, which Redis gave another meaning.</summary>
    ValkeyHashOfFieldsThatExpire = 200,
}
