using System.Diagnostics;

namespace Holdfast.TestKit;

/// <summary>A fact that needs the commits of the releases; skipped in a clone without them.</summary>
public sealed class ReleaseFactAttribute : FactAttribute
{
    public ReleaseFactAttribute() => Skip = ReleaseHistory.Problem;
}

/// <summary>A theory that needs the commits of the releases; skipped in a clone without them.</summary>
public sealed class ReleaseTheoryAttribute : TheoryAttribute
{
    public ReleaseTheoryAttribute() => Skip = ReleaseHistory.Problem;
}

/// <summary>Reads released files from the Git history of the clone that the tests were built in.</summary>
public static class ReleaseHistory
{
    private static readonly Lazy<bool> IsComplete =
        new(() => Git("rev-parse", "--is-shallow-repository") is (0, var isShallow) && isShallow.Trim() == "false");

    /// <summary>Why the history is unavailable; null if it is available.</summary>
    public static string? Problem => IsComplete.Value ? null : "the Git history is missing; in a shallow clone, run git fetch --unshallow";

    /// <summary>The non-empty lines of a release's files whose paths match a pattern.</summary>
    public static string[] LinesOf(Release release, string pattern)
    {
        (int status, string lines) = Git("grep", "-h", "--no-line-number", "--no-color", ".", release.Commit, "--", $":/{pattern}");

        // Status 1 means that no file matched.
        return status is 0 or 1
            ? lines.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            : throw new InvalidOperationException($"can't read commit {release.Commit} of release {release.Version}: {lines}");
    }

    private static (int Status, string Output) Git(params string[] arguments)
    {
        var start = new ProcessStartInfo("env", ["git", .. arguments])
        {
            UseShellExecute = false,
            WorkingDirectory = AppContext.BaseDirectory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process git = Process.Start(start)!;
        string output = git.StandardOutput.ReadToEnd();
        string error = git.StandardError.ReadToEnd();
        git.WaitForExit();
        return (git.ExitCode, git.ExitCode == 0 ? output : error);
    }
}
