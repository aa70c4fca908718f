namespace Holdfast.Client;

/// <summary>Something that happened in the cluster.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Time">When it happened.</param>
/// <param name="Kind"><c>cluster</c>, <c>data</c> or <c>access</c>.</param>
/// <param name="Level"><c>info</c>, <c>warn</c> or <c>bad</c>.</param>
/// <param name="What">What happened, in a sentence.</param>
/// <param name="User">The user who did it; null where nobody did.</param>
/// <param name="From">The address that the user asked from.</param>
public sealed record EventInfo(string Id, DateTimeOffset Time, string Kind, string Level, string What, string? User, string? From);

/// <summary>A page of events.</summary>
/// <param name="Events">The events, the newest first.</param>
/// <param name="Next">The id before which the next page begins; null at the end.</param>
public sealed record EventsInfo(IReadOnlyList<EventInfo> Events, string? Next);
