using Holdfast.Buffers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Users;

/// <summary>Bounds the stored users and roles, because a proxy gets them all in one frame, together with the function libraries.</summary>
internal static class UserSizeLimits
{
    private const int MaxBytes = 24 << 20;

    /// <summary>Spaces stop earlier, so that their tenants can't keep an administrator from adding users.</summary>
    private const int MaxBytesForSpaces = 16 << 20;

    private const int MaxBytesOfSpace = 4 << 20;

    /// <summary>Parsed rules take many times their stored size on the heap.</summary>
    private const int BudgetDivisor = 16;

    /// <summary>Explains which limit an update would exceed; null if none. An update that adds no bytes is always allowed.</summary>
    public static string? FindProblem(ParsedUsers users, UserUpdate update, BufferBudget budget)
    {
        UserState state = users.State;
        string keyspace = update.Space?.Keyspace ?? update.User?.Keyspace ?? "";
        SpaceAccessRecord? space = state.Spaces.FirstOrDefault(known => known.Keyspace == keyspace);
        long growth = GrowthOf(users, space, update);
        if (growth <= 0)
        {
            return null;
        }

        int limit = keyspace.Length == 0 ? MaxBytes : MaxBytesForSpaces;
        long bytes = users.Bytes + growth;
        long ownLimit = Math.Min(budget.Bytes / BudgetDivisor, MaxBytes) * limit / MaxBytes;
        if (bytes > ownLimit && ownLimit < limit)
        {
            return BufferBudget.DescribeTooLarge("the size of all users and roles", ownLimit);
        }

        if (bytes > limit)
        {
            return $"the users and roles of the cluster would exceed {limit >> 20} MiB; remove some first";
        }

        if (keyspace.Length == 0)
        {
            return null;
        }

        long spaceBytes = state.Users.Where(user => user.Keyspace == keyspace).Sum(static user => (long)user.CalculateSize());
        return spaceBytes + (space?.CalculateSize() ?? 0) + growth > MaxBytesOfSpace
            ? $"the users and roles of a keyspace can take at most {MaxBytesOfSpace >> 20} MiB; remove some first"
            : null;
    }

    private static long GrowthOf(ParsedUsers users, SpaceAccessRecord? space, UserUpdate update)
    {
        long growth = update.User is { } user ? user.CalculateSize() - users.SizeOf(user.Name) : 0;
        Dictionary<string, RoleRecord> roles = (space?.Roles ?? []).ToDictionary(static role => role.Name, StringComparer.Ordinal);
        foreach (RoleRecord role in update.Space?.Roles ?? [])
        {
            growth += role.CalculateSize() - (roles.GetValueOrDefault(role.Name)?.CalculateSize() ?? 0);
        }

        return growth;
    }
}
