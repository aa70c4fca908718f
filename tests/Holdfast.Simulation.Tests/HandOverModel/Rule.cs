namespace Holdfast.Simulation.Tests.HandOverModel;

/// <summary>The rules of docs/adr/0085 that the model can switch off.</summary>
public enum Rule
{
    OldGiveIsIgnored,
    EmptyGiveIsLogged,
    OldTakeIsIgnored,
    EndNamesItsMove,
    ParcelIsKeptUntilDrop,
    GiveWaitsForTransactions,
    TakeWaitsForTransactions,
    TakeRaisesRevision,
    NothingIsLoggedBehindGive,
    WritesCheckOwnership,
    ReadsCheckOwnership,
    StoredResultGoesFirst,
    MovedIsStored,
    RetriesKeepTheirPartition,
    SessionDrainsAfterLayoutChange,
    RoundsNameVersions,
    WatchWaitsAtTargetMarker,
}

/// <summary>The ways in which the model's checks can fail.</summary>
public enum Hole
{
    TwoOwners,
    MapNamesWrongOwner,
    MoveCannotFinish,
    WrongValue,
    RevisionFell,
    DoubledWrite,
    RefusedWriteApplied,
    ConnectionOrder,
    WrongRead,
    WrongCount,
    WrongWatch,
}
