using System.Buffers;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>A request's lane, and the partition that it is bound to when it is sent (docs/adr/0085).</summary>
internal readonly record struct Route(Lane Lane, PartitionId Partition = default, Binding Binding = Binding.None)
{
    /// <summary>The route of a request, which needn't be valid, by the current layout.</summary>
    public static Route Of(in Request request, RequestOrder order, IPipelineTarget target)
    {
        if (request.Operation == Operation.Publish)
        {
            return new(order == RequestOrder.None || target.Bugs.PublishesEarly ? Lane.Exempt
                : order == RequestOrder.Partition ? Lane.Shared
                : Lane.Messages);
        }

        OperationRow row = request.Operation.Row();
        bool isOrdered = order != RequestOrder.None && !row.IsAdmin && !row.IsOfChannels && ClientKey.IsOrdered(request);
        if (target.Layout is not { } layout)
        {
            // It may wait for room for its reply, and so still run once the node knows its partitions.
            return new(!isOrdered ? Lane.Exempt : request.Operation is Operation.Batch or Operation.Cut ? Lane.None : Lane.Shared);
        }

        return row.HasKey ? OnKeys(request, isOrdered ? order : RequestOrder.None, new KeyPlaces(layout, target.PartitionBy))
            : new(WithoutKeys(request, isOrdered, layout));
    }

    /// <summary>Whether the keys of an operation are in several partitions.</summary>
    public static bool SpansPartitions(in Request operation, IPipelineTarget target)
    {
        if (target.Layout is not { } layout)
        {
            return false;
        }

        var places = new KeyPlaces(layout, target.PartitionBy);
        places.Start(operation.Key);
        places.AddOtherKeys(operation);
        return places.AreSpread;
    }

    /// <summary>Ties the encoded request to its partition.</summary>
    public void Bind(Span<byte> encoded)
    {
        if (Binding != Binding.None)
        {
            Request.Bind(encoded, Partition, Binding);
        }
    }

    private static Route OnKeys(in Request request, RequestOrder order, KeyPlaces places)
    {
        SlotLayout layout = places.Layout;
        places.Start(request.Key);
        if (!request.Session.IsNone && request.Binding != Binding.None)
        {
            // A client's retry goes where its first attempt went.
            places.Expect(request.Partition);
        }

        if (request.Operation == Operation.Batch)
        {
            places.AddOperations(request.Value);
        }
        else if (layout.HasChanged || (layout.OnlyOwner is null && IsCallOnSeveralKeys(request)))
        {
            places.AddOtherKeys(request);
        }

        // A batch stores its result in another form than a call, so a call that may be retried must stay one.
        bool mayBeRetried = !request.Session.IsNone || !request.Token.IsEmpty;
        bool isSplit = places.AreSpread && !mayBeRetried
            && (request.Operation == Operation.Batch ? CallSplitter.HasSeparable(request.Value) : IsCallOnSeveralKeys(request));
        Lane lane = places.AreMoving ? Lane.Moving
            : isSplit ? Lane.Split
            : order == RequestOrder.None ? (IsLongPoll(request) ? Lane.Exempt : Lane.Unordered)
            : places.AreSpread || (places.HasStreamReads && order != RequestOrder.SharedKeys) ? Lane.None
            : order == RequestOrder.Strict ? Lane.Of(places.Home)
            : Lane.Shared;

        // A client that numbers its writes but doesn't bind them could not retry them safely. The router refuses those.
        bool isRefused = !request.Session.IsNone && request.Binding == Binding.None && layout.Version > 0;
        return new(lane, places.Home, isRefused ? Binding.None : places.AreSpread ? Binding.Home : Binding.AllKeys);
    }

    private static Lane WithoutKeys(in Request request, bool isOrdered, SlotLayout layout)
    {
        bool needsAllSlots = request.Operation switch
        {
            Operation.List or Operation.Scan or Operation.Count => request.Cut.IsNone,
            Operation.Changes => (request.Flags & RequestFlags.FromNow) != RequestFlags.None,
            Operation.CountRange or Operation.Clear or Operation.Flush or Operation.Search or Operation.Cut => true,
            _ => false,
        };
        bool isCut = request.Operation == Operation.Cut;

        // A deletion by prefix must start in all partitions at nearly one time, to get one restore point.
        bool waitsForAnyMove = isCut || request is { Operation: Operation.Clear, Revision.Value: 0 };
        return needsAllSlots && layout.Move is { } move && (waitsForAnyMove || move.Involves(request.Partition)) ? Lane.Moving
            : isOrdered ? (isCut ? Lane.None : Lane.Shared)
            : needsAllSlots ? Lane.Unordered
            : Lane.Exempt;
    }

    private static bool IsCallOnSeveralKeys(in Request request) => request.Operation is Operation.Call or Operation.Query
        && CallBody.HasHeader(request.Value) && CallBody.KeyCountOf(request.Value) > 1;

    private static bool IsLongPoll(in Request request) => request.Operation is Operation.Await or Operation.AwaitAbsence
        || (request.Operation == Operation.Query && CallBody.FunctionOf(request.Value) == Function.SpaceChanges);

    /// <summary>Finds out where the keys of a request are.</summary>
    private struct KeyPlaces(SlotLayout layout, PartitionBy partitionBy)
    {
        // With one partition and no move, no key has to be hashed.
        private readonly bool _isTrivial = layout is { OnlyOwner: not null, Move: null };

        public readonly SlotLayout Layout => layout;

        public PartitionId Home { get; private set; }

        public bool AreSpread { get; private set; }

        public bool AreMoving { get; private set; }

        /// <summary>Whether it is a batch that the Redis front end retries with smaller byte limits if its reply is too long.</summary>
        public bool HasStreamReads { get; private set; }

        public void Start(ReadOnlySpan<byte> key) => Home = Locate(key);

        public void Expect(PartitionId home) => (AreSpread, Home) = (home != Home, home);

        public void AddOperations(ReadOnlySpan<byte> rest)
        {
            for (; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
            {
                if (operation.Operation.HasKey())
                {
                    Add(operation.Key);
                    AddOtherKeys(operation);
                    HasStreamReads |= operation.Operation is Operation.Call or Operation.Query && CallBody.FunctionOf(operation.Value)
                        is Function.XRead or Function.XReadGroup or Function.XClaim or Function.XAutoClaim;
                }
                else
                {
                    (AreSpread, AreMoving) = (true, layout.Move is not null);
                }

                if (AreSpread && layout.Move is null)
                {
                    return;
                }
            }
        }

        public void AddOtherKeys(in Request operation)
        {
            foreach (ReadOnlySpan<byte> key in _isTrivial ? default : new OtherKeys(operation))
            {
                Add(key);
            }
        }

        private void Add(ReadOnlySpan<byte> key)
        {
            PartitionId partition = Locate(key);
            AreSpread |= partition != Home;
        }

        private PartitionId Locate(ReadOnlySpan<byte> key)
        {
            if (_isTrivial)
            {
                return layout.OnlyOwner.GetValueOrDefault();
            }

            Slot slot = SlotHash.Of(key, partitionBy);
            AreMoving |= layout.IsMoving(slot);
            return layout.PartitionOf(slot);
        }
    }
}
