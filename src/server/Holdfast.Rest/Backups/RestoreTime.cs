using System.Globalization;
using Holdfast.Rest.Calls;

namespace Holdfast.Rest.Backups;

/// <summary>The time of a restore as users write it: absolute, or a minus sign and a duration.</summary>
public static class RestoreTime
{
    /// <summary>The accepted forms, for error messages.</summary>
    public const string Forms = "a time such as 2026-03-04T05:06:07Z, or a relative one such as -30m, -12h or -1d";

    /// <summary>Parses a time. One without a zone is in UTC.</summary>
    public static bool TryParse(string text, DateTimeOffset now, out DateTimeOffset time)
    {
        if (!text.StartsWith('-'))
        {
            return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);
        }

        bool isValid = Durations.TryRead(text.AsSpan(1), out long milliseconds);
        time = now.AddMilliseconds(-milliseconds);
        return isValid;
    }
}
