using System.Text.RegularExpressions;

namespace Holdfast.Conventions;

public sealed partial class LinkTests
{
    [Fact]
    public void Every_link_of_the_documentation_leads_to_a_file_and_a_heading_that_are_there()
    {
        List<string> broken = [];
        foreach (string page in Repository.Files("", "*.md"))
        {
            foreach (Match link in Links().Matches(WithoutCode(File.ReadAllText(page))))
            {
                string target = link.Groups["file"].Value;
                string file = target.Length == 0 ? page : Path.GetFullPath(Path.Combine(Path.GetDirectoryName(page)!, target));
                string heading = link.Groups["heading"].Value;
                if (!(File.Exists(file) || Directory.Exists(file)) || (heading.Length > 0 && !HeadingsOf(file).Contains(heading)))
                {
                    broken.Add($"{Repository.Relative(page)}: {target}#{heading}");
                }
            }
        }

        Assert.Empty(broken);
    }

    [GeneratedRegex(@"\]\((?!\w+:)(?<file>[^)#\s]*)(#(?<heading>[^)\s]+))?\)", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Links();

    [GeneratedRegex("^#+ (?<text>.+)$", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Headings();

    [GeneratedRegex("^```.*?^```|^    .*?$|`[^`\n]*`",
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Code();

    private static string WithoutCode(string text) => Code().Replace(text, "");

    // As GitHub names them.
    private static HashSet<string> HeadingsOf(string file) =>
        [.. Headings().Matches(File.ReadAllText(file)).Select(heading => string.Concat(heading.Groups["text"].Value.Trim().ToLowerInvariant().Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_')).Replace(' ', '-'))];
}
