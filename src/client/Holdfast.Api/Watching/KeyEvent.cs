// A member is described by the Redis event of its name.
#pragma warning disable CS1591

namespace Holdfast.Api;

/// <summary>
/// An event of Redis's keyspace notifications. Its name is the member's name in lower case, unless <see cref="KeyEventTable"/> says
/// otherwise, and its class follows from its number. The numbers are in logs and snapshots: never change or reuse one. 127 is reserved
/// by <see cref="ChangeCause"/>. The numbers from 128 on belong to further types, whose descriptors declare them.
/// </summary>
public enum KeyEvent : byte
{
    /// <summary>The cause was not recorded, so readers infer the events from the change.</summary>
    Unknown = 0,

    /// <summary>Redis has no event for the change.</summary>
    None = 1,

    /// <summary>Declares a function whose code chooses the events. As a cause, it replaces those that a commit had no room for.</summary>
    Varies = 2,

    // These follow from the kind of a change or from the key's prior value.
    New = 3,
    Overwritten = 4,
    TypeChanged = 5,
    Expired = 6,
    Evicted = 7,

    // Keys of any type: 8 to 23
    Del = 8,
    Expire = 9,
    Persist = 10,
    RenameFrom = 11,
    RenameTo = 12,
    MoveFrom = 13,
    MoveTo = 14,
    CopyTo = 15,
    Restore = 16,

    // Strings: 24 to 39
    Set = 24,
    SetRange = 25,
    IncrBy = 26,
    IncrByFloat = 27,
    Append = 28,
    SetBit = 29,
    PfAdd = 30,

    // Lists: 40 to 55
    LPush = 40,
    RPush = 41,
    LPop = 42,
    RPop = 43,
    LInsert = 44,
    LSet = 45,
    LRem = 46,
    LTrim = 47,
    SortStore = 48,

    // Hashes: 56 to 71
    HSet = 56,
    HDel = 57,
    HIncrBy = 58,
    HIncrByFloat = 59,
    HExpire = 60,
    HPersist = 61,
    HExpired = 62,

    // Sets: 72 to 87
    SAdd = 72,
    SRem = 73,
    SPop = 74,
    SInterStore = 75,
    SUnionStore = 76,
    SDiffStore = 77,

    // Sorted sets: 88 to 107
    ZAdd = 88,
    ZIncr = 89,
    ZRem = 90,
    ZRemRangeByRank = 91,
    ZRemRangeByScore = 92,
    ZRemRangeByLex = 93,
    ZPopMin = 94,
    ZPopMax = 95,
    ZInterStore = 96,
    ZUnionStore = 97,
    ZDiffStore = 98,
    ZRangeStore = 99,
    GeoRadiusStore = 100,
    GeoSearchStore = 101,

    // Streams: 108 to 126
    XAdd = 108,
    XTrim = 109,
    XDel = 110,
    XSetId = 111,
    XGroupCreate = 112,
    XGroupSetId = 113,
    XGroupDestroy = 114,
    XGroupCreateConsumer = 115,
    XGroupDelConsumer = 116,
}
