using System.Text.RegularExpressions;

namespace Holdfast.Conventions;

/// <summary>Api and Primitives ship in the client package, so their public types are listed.</summary>
public sealed partial class ClientPackageTests
{
    private static readonly string[] Listed = File.ReadAllLines(Repository.Path("tests/Holdfast.Conventions/ClientTypes.txt"));

    private static readonly string[] Declared =
    [
        .. from file in Repository.Files("src/client/Holdfast.Api", "*.cs")
               .Concat(Repository.Files("src/client/Holdfast.Primitives", "*.cs"))
           from match in PublicType().Matches(File.ReadAllText(file))
           select match.Groups["name"].Value,
    ];

    [Fact]
    public void No_public_type_enters_the_client_package_by_accident() => Assert.True(
        !Declared.Except(Listed).Any(),
        $"These types would ship in the client package: {string.Join(", ", Declared.Except(Listed))}. "
        + "Move a server-only type to a project that the client doesn't import. If clients need it, add it to ClientTypes.txt.");

    [Fact]
    public void No_listed_type_leaves_the_client_package() => Assert.Empty(Listed.Except(Declared));

    // The optional part is the return type of a delegate.
    [GeneratedRegex(@"^public ([a-z]+ )+(\S+ (?=\w+\())?(?<name>\w+)", RegexOptions.Multiline | RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex PublicType();
}
