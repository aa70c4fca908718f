namespace Holdfast.Api;

/// <summary>Decodes the results of calls on spaces.</summary>
internal static class SpaceResultReader
{
    public static SpaceHeader Header(SpaceDecoder input) => new(input.Number(), input.Number(), input.Number());

    public static SpaceTxnResult Txn(SpaceDecoder input)
    {
        bool succeeded = input.Flag();
        IReadOnlyList<SpaceResult> results = input.List(Result);
        return new SpaceTxnResult(input.Number(), succeeded, results);
    }

    public static SpaceLease Lease(SpaceDecoder input) => new(input.Number(), input.Number());

    public static SpaceLeaseState LeaseState(SpaceDecoder input) =>
        new(Lease(input), input.Number(), input.LazyList(static key => key.Bytes()));

    public static SpaceSize Size(SpaceDecoder input) => new(input.Flag(), input.Number(), input.Number(), input.Number(), input.Number());

    public static SpaceChanges Changes(SpaceDecoder input) => new(
        input.List(static item => new SpaceEvent(KeyValue(item), OptionalKeyValue(item))),
        new SpacePosition(input.Number(), input.Number()));

    private static SpaceResult Result(SpaceDecoder input) => (SpaceTxnCodec.Kind)input.NumberUpTo((int)SpaceTxnCodec.Kind.Txn) switch
    {
        SpaceTxnCodec.Kind.Range => new SpaceRangeResult(input.Number(), input.LazyList(KeyValue), input.Flag(), input.Number()),
        SpaceTxnCodec.Kind.Put => new SpacePutResult(input.Number(), OptionalKeyValue(input)),
        SpaceTxnCodec.Kind.Delete => new SpaceDeleteResult(input.Number(), input.Number(), input.LazyList(KeyValue)),
        _ => Txn(input),
    };

    private static SpaceKeyValue? OptionalKeyValue(SpaceDecoder input) => input.Flag() ? KeyValue(input) : null;

    private static SpaceKeyValue KeyValue(SpaceDecoder input) =>
        new(input.Bytes(), input.Bytes(), input.Number(), input.Number(), input.Number(), input.Number());
}
