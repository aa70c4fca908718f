using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.Sessions;

/// <summary>What a user may do at all, so that a page offers nothing that would be refused. Which keys it may do it with is in its rules.</summary>
internal static class SessionRights
{
    private static readonly (string Word, Right Right)[] Words =
    [
        ("read", Right.To(Operation.Get)),
        ("write", Right.To(Operation.Put)),
        ("delete", Right.To(Operation.Delete)),
        ("watch", Right.To(Operation.Changes)),
        ("see", Right.Info),
        ("admin", Right.To(Operation.Place)),
        ("users", Right.Users),
        ("backups", Right.Backup),
        ("clients", Right.Clients),
        ("disconnect", Right.Disconnect),
        ("monitor", Right.Monitor),
        ("subscribe", Right.Subscribe),
        ("publish", Right.Publish),
    ];

    /// <summary>The names of all rights.</summary>
    public static IEnumerable<string> Names => Words.Select(static word => word.Word);

    /// <summary>The words of all that a user may do.</summary>
    public static IReadOnlyList<string> Of(User user) => [.. Words.Where(word => word.Right.IsOf(user)).Select(static word => word.Word)];
}
