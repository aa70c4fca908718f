using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Restoring;
using Holdfast.Primitives;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Backups;

/// <summary>Checks the body of a restore request, and converts it to options.</summary>
internal static class RestoreRequest
{
    /// <summary>Returns the problem with the body, if any. A relative time counts back from <paramref name="now"/>.</summary>
    public static Problem? Read(RestoreBody body, DateTimeOffset now, out RestoreOptions options)
    {
        (byte[] prefix, byte[] pattern, byte[] into) = ([], [], []);
        DateTimeOffset? at = null;
        SpaceName? space = null;
        Problem? problem = ReadKey("prefix", body.Prefix, body.Encoding, ref prefix)
            ?? ReadKey("pattern", body.Pattern, body.Encoding, ref pattern)
            ?? ReadKey("into", body.Into, body.Encoding, ref into)
            ?? ReadTime(body.At, now, ref at)
            ?? ReadKeyspace(body, ref space)
            ?? body switch
            {
                { Resume: true } when body != new RestoreBody(null, null, null, null, null, Resume: true) =>
                    Invalid("'resume' can't be combined with other fields, because the restore keeps its own."),
                { Pattern: "" } => Invalid("'pattern' is empty. To restore all keys, leave it out."),
                { At: not null, Point: not null } => Invalid("Specify either 'at' or 'point', not both."),
                { Missing: true, Replace: true } => Invalid("Specify either 'missing' or 'replace', not both."),
                { Database: < 0 or >= KeyDatabase.Count } => Invalid($"'database' must be a number from 0 to {KeyDatabase.Count - 1}."),
                _ => null,
            };
        options = new RestoreOptions
        {
            Cluster = body.Cluster,
            At = at,
            Point = body.Point,
            Database = body.Database,
            Prefix = prefix,
            Pattern = pattern,
            Into = into,
            OnlyMissing = body.Missing == true,
            Replaces = body.Replace,
            Space = space,
            SkipsSpaces = body.Etcd == false,
            WithSettings = body.Users,
            Resumes = body.Resume == true,
        };
        return problem;
    }

    private static Problem Invalid(string detail) => Problem.Of(FaultCode.BadRequest, detail);

    private static Problem? ReadTime(string? text, DateTimeOffset now, ref DateTimeOffset? at)
    {
        if (text is null)
        {
            return null;
        }

        // A date must start with its year, because 03/04 is ambiguous.
        if (text is not (['-', ..] or [_, _, _, _, '-', ..]) || !RestoreTime.TryParse(text, now, out DateTimeOffset time))
        {
            return Invalid($"'at' must be {RestoreTime.Forms}.");
        }

        at = time;
        return null;
    }

    private static Problem? ReadKeyspace(RestoreBody body, ref SpaceName? space) =>
        body.Keyspace is null ? null
        : body is not { Database: null, Prefix: null or "", Pattern: null, Into: null or "", Missing: not true, Etcd: not false }
            ? Invalid("'keyspace' can't be combined with 'database', 'prefix', 'pattern', 'into', 'missing' or \"etcd\":false.")
        : SpaceName.TryParse(body.Keyspace, out space) ? null
        : Invalid($"'keyspace' is invalid: {SpaceName.Rule}.");

    private static Problem? ReadKey(string name, string? text, string? encoding, ref byte[] value)
    {
        try
        {
            value = encoding switch
            {
                null or "utf8" => Encoding.UTF8.GetBytes(text ?? ""),
                "base64" => Convert.FromBase64String(text ?? ""),
                _ => throw new FormatException(),
            };
            return value.Length <= Limits.MaxKeyBytes
                ? null
                : Problem.Of(FaultCode.KeyTooLarge, $"'{name}' has more than {Limits.MaxKeyBytes} bytes.");
        }
        catch (FormatException)
        {
            return Invalid($"'encoding' must be 'utf8' or 'base64', and '{name}' must use that encoding.");
        }
    }
}
