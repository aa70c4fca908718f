namespace Holdfast.Runtime.Data.Scripting.Remote;

/// <summary>What a reservation requests besides its keys (<see cref="ReservationServer"/>).</summary>
[Flags]
internal enum ReservationFlags : byte
{
    None = 0,

    /// <summary>The leader postpones the removal of expired fields.</summary>
    KeepsFields = 1,

    /// <summary>The reply also waits until older holders have released the keys.</summary>
    WaitsForOlder = 2,
}
