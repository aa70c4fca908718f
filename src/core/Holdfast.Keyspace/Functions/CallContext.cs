using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>A key that a call names.</summary>
internal readonly ref struct CallKey(Slot slot, ReadOnlySpan<byte> key)
{
    public Slot Slot { get; } = slot;

    public ReadOnlySpan<byte> Key { get; } = key;
}

/// <summary>
/// What a function works with: its arguments one after another, the keys that it names, and its result. Replicas carry it out each by
/// itself, so it depends on nothing else.
/// </summary>
internal ref struct CallContext
{
    // From this length on, the bytes of a result count as steps.
    private const int LargeResultBytes = 4 << 20;

    // Room for the numbers and headers between two elements, so that only an element makes a large result grow.
    private const int BytesBetweenElements = 4096;

    private const int MinWorkMemoryBytes = 8 << 20;

    private readonly CallScope _scope;
    private ResultBuffer _result;
    private ReadOnlySpan<byte> _slots;
    private ArgumentReader _arguments;

    public CallContext(CallScope scope, in CallBody body, ReadOnlySpan<byte> slots, ResultBuffer result)
    {
        _scope = scope;
        _result = result;
        _slots = slots;
        _arguments = body.Arguments;
    }

    /// <summary>The stored records of the first keys, if the caller has looked them up (<see cref="KeyUses.FindKeys"/>).</summary>
    public ReadOnlySpan<Record> Found { get; init; }

    /// <summary>How many keys are left; they come before the other arguments.</summary>
    public readonly int KeysLeft => _slots.Length / sizeof(ushort);

    /// <summary>How many arguments are left, keys included.</summary>
    public readonly int ArgumentsLeft => _arguments.Left;

    /// <summary>The arguments that are left.</summary>
    public readonly ArgumentReader Arguments => _arguments;

    /// <summary>Mistakes for the simulator to find.</summary>
    public readonly PlantedBugs Bugs => _scope.Store.Options.Bugs;

    /// <summary>Whether it is a read outside the log.</summary>
    public readonly bool IsQuery => _scope.Frame.IsQuery;

    /// <summary>The rules of the partition's feature level.</summary>
    public readonly ReplayRules Rules => _scope.Store.Rules;

    /// <summary>The longest value, in bytes.</summary>
    public readonly int MaxValueBytes => _scope.Store.MaxValueBytes;

    /// <summary>The longest result, in bytes.</summary>
    public readonly int MaxReplyBytes => _scope.MaxReplyBytes;

    /// <inheritdoc cref="CallFrame.ResultLimit"/>
    public readonly int ResultLimit => _scope.Frame.ResultLimit;

    /// <summary>
    /// The temporary memory that a function may allocate, in bytes. It may only decide whether the function is refused, because a
    /// transaction commits without the result limit of its trial.
    /// </summary>
    public readonly long MaxWorkMemoryBytes => WorkMemoryFor(ResultLimit);

    /// <summary>What time it is for the call, in ms since the Unix epoch. A write needs <see cref="OperationRow.NeedsTime"/> for it.</summary>
    public readonly ulong NowMs => _scope.ReadTime();

    /// <summary>Counts the steps of the function. Every loop that may be long adds to it, directly or through what it calls.</summary>
    public readonly WorkMeter Meter => _scope.Meter;

    /// <summary>The result, for the function to write once it is sure to succeed.</summary>
    public readonly ResultWriter Result => new(_result);

    /// <summary>The buffer of the result, for a function with its own encoding.</summary>
    public readonly ResultBuffer Output => _result;

    /// <summary>The same call, whose result goes elsewhere.</summary>
    public readonly CallContext WithResult(ResultBuffer result)
    {
        CallContext call = this;
        call._result = result;
        return call;
    }

    /// <summary>Adds a part of the result that was written elsewhere.</summary>
    public readonly void WriteResult(ReadOnlySpan<byte> part) => _result.Write(part);

    /// <summary>Whether a function on strings is called even for a key of another type.</summary>
    public readonly bool ChecksTypeItself(Function function) => Rules.FollowsRedis8 && FunctionBodies.Of(function).ChecksArgumentsFirst;

    /// <summary>The size of the collection of which a key holds only a part; null if it holds all.</summary>
    public readonly long? WholeCountOf(CallKey key) =>
        _scope.WholeCounts is { } counts && counts.TryGetValue(key.Key.ToArray(), out long count) ? count : null;

    /// <summary>The next key.</summary>
    public CallKey NextKey()
    {
        var slot = new Slot(BinaryPrimitives.ReadUInt16LittleEndian(_slots));
        _slots = _slots[sizeof(ushort)..];
        return new CallKey(slot, _arguments.Next());
    }

    /// <summary>The next argument behind the keys.</summary>
    public ReadOnlySpan<byte> Next() => _arguments.Next();

    /// <summary>Takes the stream settings that follow the key, if the call has them and at least two more arguments.</summary>
    public StreamSettings NextStreamSettings()
    {
        ArgumentReader rest = _arguments;
        if (!Rules.HasStreamSettings || rest.Left < 3 || StreamSettings.Read(rest.Next()) is not { } settings)
        {
            return StreamSettings.Default;
        }

        _arguments = rest;
        return settings;
    }

    /// <summary>A key's value, empty when it is absent; good until the first change.</summary>
    public readonly ReadOnlySpan<byte> Get(in CallKey key, out bool found)
    {
        ReadOnlySpan<byte> value = Peek(key, out found);
        CountWork(value.Length);
        return value;
    }

    /// <summary>As <see cref="Get"/>, for functions that read only part of the value. Unless that is a few bytes, they report it to <see cref="CountWork"/>.</summary>
    public readonly ReadOnlySpan<byte> Peek(in CallKey key, out bool found)
    {
        Record record = _scope.Find(key);
        found = !record.IsNone;
        return found && record.Type == KeyType.String ? record.Value : default;
    }

    /// <summary>The record of the key at an index, for a function that changes nothing; none if the key is absent.</summary>
    public readonly Record Find(in CallKey key, int index) => index >= Found.Length ? _scope.Find(key)
        : KeyView.Shows(Found[index], _scope.Store.Clock.ActingMs) ? Found[index]
        : Record.None;

    /// <summary>How many items a key's collection has; zero for a string or an absent key.</summary>
    public readonly long ItemsOf(in CallKey key) =>
        _scope.Find(key) is { IsNone: false, Type: not KeyType.String } record ? CollectionItems.CountOf(record) : 0;

    /// <summary>Whether removing all of an open collection takes at most a slice, so that a removal needs no closer estimate.</summary>
    public readonly bool FitsOneSlice(CollectionEdit edit) => edit.Count <= _scope.Store.Options.SliceSteps / WorkMeter.TreeSteps;

    /// <summary>Whether a key exists and has an expiry time.</summary>
    public readonly bool Expires(in CallKey key) => _scope.Find(key) is { IsNone: false, DeadlineMs: not 0 };

    /// <summary>The bytes of memory that a key takes; zero when it is absent.</summary>
    public readonly long MemoryOf(in CallKey key) =>
        _scope.Find(key) is { IsNone: false } record
            ? record.LogicalBytes + RecordStore.KeyOverheadBytes + (record.IsTree ? CollectionHead.Size : 0)
            : 0;

    /// <summary>What Redis would most likely keep a collection as.</summary>
    public readonly ReadOnlySpan<byte> EncodingOf(in CallKey key, KeyType type) =>
        StoredTypes.Of(type).EncodingOf(_scope.Find(key), Rules);

    /// <summary>Reports work besides <see cref="Get"/>, <see cref="Copy"/> and <see cref="Scratch"/>: bytes read, or other steps that take a few nanoseconds.</summary>
    public readonly void CountWork(long steps)
    {
        _scope.CountWork(steps);
        Meter.Add(1);
    }

    /// <summary>The <see cref="MaxWorkMemoryBytes"/> for a result limit.</summary>
    public static long WorkMemoryFor(int resultLimit) =>
        resultLimit == 0 ? Limits.MaxReplyBytes : Math.Clamp(2L * resultLimit, MinWorkMemoryBytes, Limits.MaxReplyBytes);

    /// <summary>A buffer for a new value, whose content is anything; good until the function ends.</summary>
    public readonly Span<byte> Scratch(int length) => _scope.Buffer(length);

    /// <summary>A copy of a value to change and put, padded with zeros to a length; good until the function ends.</summary>
    public readonly Span<byte> Copy(ReadOnlySpan<byte> value, int length)
    {
        Span<byte> copy = Scratch(length);
        value.CopyTo(copy);
        copy[value.Length..].Clear();
        return copy;
    }

    /// <summary>Starts to overwrite about so many bytes of a key's string, which is padded with zeros up to a length.</summary>
    public readonly StringEdit Edit(CallKey key, int length, int overwrittenBytes) => new(_scope, key, length, overwrittenBytes);

    /// <summary>Whether <see cref="Edit"/> would change a key's string in place.</summary>
    public readonly bool CanEditInPlace(in CallKey key) => _scope.Editor.CanOverwrite(_scope.Find(key));

    /// <summary>Opens a key's list, an empty one where the key is absent. False when it holds another type, which is <see cref="ApplyStatus.WrongType"/>.</summary>
    public readonly bool TryOpenList(in CallKey key, out ListEdit list) => _scope.TryOpen(key, KeyType.List, out list);

    /// <summary>As <see cref="TryOpenList"/>, a set.</summary>
    public readonly bool TryOpenSet(in CallKey key, out MapEdit set) => _scope.TryOpen(key, KeyType.Set, out set);

    /// <summary>As <see cref="TryOpenList"/>, a hash.</summary>
    public readonly bool TryOpenHash(in CallKey key, out HashEdit hash) => _scope.TryOpen(key, KeyType.Hash, out hash);

    /// <summary>As <see cref="TryOpenList"/>, a sorted set.</summary>
    public readonly bool TryOpenSortedSet(in CallKey key, out SortedSetEdit set) => _scope.TryOpen(key, KeyType.SortedSet, out set);

    /// <summary>An empty collection that takes the place of whatever a key has, if that; without elements the key goes.</summary>
    public readonly TEdit Replace<TEdit>(in CallKey key, KeyType type)
        where TEdit : CollectionEdit, new() => _scope.OpenEmpty<TEdit>(key, type, isKept: true);

    /// <summary>As <see cref="TryOpenList"/>, of any type.</summary>
    public readonly bool TryOpen<TEdit>(in CallKey key, KeyType type, out TEdit edit)
        where TEdit : CollectionEdit, new() => _scope.TryOpen(key, type, out edit);

    /// <inheritdoc cref="CallScope.TryOmit"/>
    public readonly bool TryOmit(CollectionEdit edit) => _scope.TryOmit(edit);

    /// <summary>An empty collection that no key has: it goes when the function ends.</summary>
    public readonly TEdit NewUnkept<TEdit>(KeyType type)
        where TEdit : CollectionEdit, new() => _scope.OpenEmpty<TEdit>(default, type, isKept: false);

    /// <summary>Describes what a key holds (<see cref="Function.Describe"/>); whether that is whole in about so many bytes, or null when the key is absent.</summary>
    public readonly bool? Describe(in CallKey key, int maxBytes, ArrayBufferWriter<byte> output) => _scope.Describe(key, maxBytes, output);

    /// <summary>What a key holds; null when it is absent.</summary>
    public readonly KeyType? TypeOf(in CallKey key) => _scope.Find(key) is { IsNone: false } record ? record.Type : null;

    /// <summary>Random numbers of the seed that is the next argument: the same on all replicas.</summary>
    public SeededRandom NextRandom()
    {
        ReadOnlySpan<byte> seed = Next();
        return new SeededRandom(seed.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(seed) : 0);
    }

    /// <summary>Whether the result is longer than a reply may be, so that there is no use in going on.</summary>
    public readonly bool HasLongResult
    {
        get
        {
            // Every loop that writes a result asks this for each element.
            Meter.Add(1);
            return _result.WrittenCount > MaxReplyBytes || _scope.Frame.HasOmittedElement;
        }
    }

    /// <summary>
    /// Adds a stored element to the result. One that alone exceeds the result limit may not fit into the heap, so it isn't copied. The
    /// function must check <see cref="HasLongResult"/> before it changes anything or ends.
    /// </summary>
    public readonly void WriteElement(ReadOnlySpan<byte> element)
    {
        if (AdmitsElement(element))
        {
            Result.Bytes(element);
        }
    }

    /// <summary>As <see cref="WriteElement"/>, for an element that the caller writes itself if this returns true.</summary>
    public readonly bool AdmitsElement(scoped ReadOnlySpan<byte> element)
    {
        bool isTooLong = ExceedsResultLimit(element);
        _scope.Frame.HasOmittedElement |= isTooLong;
        if (!isTooLong && _result.WrittenCount + element.Length >= LargeResultBytes)
        {
            Meter.AddCopy(element.Length);
            _result.MakeRoom(element.Length + BytesBetweenElements, Meter);
        }

        return !isTooLong;
    }

    /// <summary>Ends a function that has written its result and changed nothing.</summary>
    public readonly ApplyStatus EndReading() => HasLongResult ? RefuseLength() : ApplyStatus.Applied;

    /// <inheritdoc cref="CallScope.ExceedsResultLimit"/>
    public readonly bool ExceedsResultLimit(ReadOnlySpan<byte> value) => _scope.ExceedsResultLimit(value);

    /// <summary>Ends a function whose result is longer than a reply may be; it must not have changed anything.</summary>
    public readonly ApplyStatus RefuseLength() =>
        Refuse(ResultLimit == 0 ? StoredErrors.ResultTooLong : StoredErrors.ResultOverBudget(ResultLimit));

    /// <summary>Chooses the events of the strings that the function writes from now on, instead of the declared one.</summary>
    public readonly void Notify(KeyEvent first, KeyEvent second = default)
    {
        // A call that runs ahead writes no string, and runs again.
        if (_scope.Frame.Owner is null)
        {
            _scope.Store.History.Causes.Declare(new ChangeCause(first, second));
        }
    }

    /// <summary>See <see cref="Function.Notify"/>.</summary>
    public readonly void DescribeNext(in CallKey key, ReadOnlySpan<byte> causes, int operations) =>
        _scope.Store.History.Causes.Describe(key.Key, TypeOf(key), causes, operations);

    /// <summary>Sets a key's value; its deadline stays.</summary>
    public readonly void Put(in CallKey key, ReadOnlySpan<byte> value) => _scope.Put(key, value, deadlineMs: null);

    /// <summary>Sets a key's value and removes its deadline.</summary>
    public readonly void PutLasting(in CallKey key, ReadOnlySpan<byte> value) => _scope.Put(key, value, deadlineMs: 0);

    /// <summary>Sets a key's value, and when it expires.</summary>
    public readonly void PutUntil(in CallKey key, ReadOnlySpan<byte> value, Lifetime lifetime) =>
        _scope.Put(key, value, DeadlineOf(lifetime));

    /// <summary>The revision that a key would get if it were set now.</summary>
    public readonly Revision NextRevisionOf(in CallKey key) => _scope.NextRevisionOf(key);

    /// <summary>When a key expires that lives so long from now on; zero for never.</summary>
    public readonly ulong DeadlineOf(Lifetime lifetime) => _scope.DeadlineOf(lifetime);

    /// <summary>Whether a key that lives so long has expired by now.</summary>
    public readonly bool IsPast(Lifetime lifetime) => _scope.IsPast(lifetime);

    /// <inheritdoc cref="CallScope.SetLifetime"/>
    public readonly void SetLifetime(CollectionEdit edit, Lifetime lifetime) => _scope.SetLifetime(edit, lifetime);

    /// <inheritdoc cref="CallScope.SlotVersion"/>
    public readonly uint SlotVersion => _scope.SlotVersion;

    /// <inheritdoc cref="CallScope.OpenCatalog"/>
    public readonly StoredCatalog? OpenCatalog() => _scope.OpenCatalog();

    /// <inheritdoc cref="CallScope.OpenSite"/>
    public readonly StoredSite? OpenSite() => _scope.OpenSite();

    /// <inheritdoc cref="RecordStore.Fence"/>
    public readonly Redis.SiteFence SiteFence => _scope.Store.Fence;

    /// <inheritdoc cref="KeyspaceClock.IsReplaying"/>
    public readonly bool IsReplaying => _scope.Store.Clock.IsReplaying;

    /// <inheritdoc cref="CallScope.Revives"/>
    public readonly bool Revives(in CallKey key) => _scope.Revives(key);

    /// <summary>Removes a key, if it is there.</summary>
    public readonly void Remove(in CallKey key) => _scope.Delete(key);

    /// <summary>Ends a function that can't do what it is asked, before it has changed anything. The words are Redis's, without <c>ERR</c>.</summary>
    public readonly ApplyStatus Refuse(ReadOnlySpan<byte> why)
    {
        _result.ResetWrittenCount();
        _result.Write(why);
        return ApplyStatus.InvalidArgument;
    }

    /// <summary>Ends a function with an argument that is no number with a fraction.</summary>
    public readonly ApplyStatus RefuseFloat() => Refuse("value is not a valid float"u8);

    /// <summary>Ends a function whose arguments have the wrong form.</summary>
    public readonly ApplyStatus RefuseSyntax() => Refuse("syntax error"u8);
}
