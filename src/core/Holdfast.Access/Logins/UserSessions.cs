namespace Holdfast.Access;

/// <summary>Tracks which sessions of a user have ended. A session and its tokens are identified by the time at which it began.</summary>
public static class UserSessions
{
    /// <summary>How many logouts a user's record lists.</summary>
    public const int MaxListed = 64;

    /// <summary>Whether the session that began at a time is still valid.</summary>
    public static bool HasSession(this User user, long beganMs) => beganMs >= user.SessionsFromMs && !user.EndedSessions.Contains(beganMs);

    /// <summary>The begin of a new session. The node that last changed the user may have a clock that is ahead.</summary>
    public static long NextSessionMs(this User user, long nowMs)
    {
        long beganMs = Math.Max(nowMs, user.SessionsFromMs);
        while (!user.HasSession(beganMs))
        {
            beganMs++;
        }

        return beganMs;
    }

    /// <summary>The user after a logout. If the list is full, its oldest session leaves it, and all that began earlier end too.</summary>
    public static User WithoutSession(this User user, long beganMs, int maxListed = MaxListed)
    {
        long[] ended = [.. user.EndedSessions.Union([beganMs]).Where(began => began >= user.SessionsFromMs).Order()];
        int excess = Math.Max(0, ended.Length - maxListed);
        return user with { EndedSessions = ended[excess..], SessionsFromMs = excess == 0 ? user.SessionsFromMs : ended[excess - 1] + 1 };
    }
}
