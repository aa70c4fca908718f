using Holdfast.Api;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>The part of a read that takes too long for one turn of the engine.</summary>
internal interface ISlicedRead : IDisposable
{
    /// <summary>About how much of the heap it has taken, unless it limits that itself.</summary>
    long WorkingBytes => 0;

    /// <summary>Runs a slice. Returns true once it has completed <paramref name="reply"/>, which holds what was read at once.</summary>
    bool Step(ref Reply reply);
}
