using System.Xml.Linq;

namespace Holdfast.Conventions;

/// <summary>Which project may import which (docs/internals/architecture.md). Imports run downward only.</summary>
public sealed class LayerTests
{
    private static readonly string[] Layers = ["client", "core", "server", "tools"];

    private static readonly string[] BelowRuntime = ["Primitives", "Consensus", "Keyspace", "Placement", "Storage", "Api", "Access"];

    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Primitives"] = [],
        ["Api"] = ["Primitives"],
        ["Client"] = ["Api", "Primitives"],
        ["Extensions"] = ["Client", "Primitives"],
        ["Aspire"] = [],

        ["Buffers"] = ["Primitives"],
        ["Consensus"] = ["Buffers", "Primitives"],
        ["Storage"] = ["Buffers", "Primitives"],
        ["Placement"] = ["Primitives"],
        ["Access"] = ["Api", "Primitives"],
        ["EtcdWatch"] = ["Api", "Primitives"],
        ["Redis"] = ["Api", "Primitives"],
        ["Lua"] = ["Redis"],
        ["Search"] = ["Api", "Primitives", "Redis"],
        ["Keyspace"] = ["Primitives", "Api", "Buffers", "Redis", "Search"],
        ["Runtime"] = [.. BelowRuntime, "Buffers", "Redis", "Search"],

        ["Io"] = ["Buffers", "Primitives"],
        ["Backup"] = ["Api", "Io", "Placement", "Primitives", "Redis", "Search"],
        ["Resp"] = ["Access", "Api", "Buffers", "Lua", "Primitives", "Redis", "Search"],
        ["Rest"] = ["Access", "Api", "Backup", "Buffers", "Primitives", "Redis", "Search"],
        ["Etcd"] = ["Access", "Api", "Backup", "Buffers", "EtcdWatch", "Primitives", "Rest"],
        ["Server"] = [.. BelowRuntime, "Runtime", "Backup", "Buffers", "Io", "Resp", "Rest", "Etcd"],

        ["Verify"] = ["Api", "Primitives"],
        ["Tools"] = ["Api", "Backup", "Client", "Placement", "Primitives", "Redis", "Search", "Verify"],
        ["Cli"] = ["Api", "Backup", "Client", "Io", "Primitives", "Redis", "Rest", "Server", "Tools"],
    };

    private static readonly string[] Deterministic = [.. BelowRuntime, "Lua", "Redis", "Search", "Verify", "EtcdWatch", "Runtime"];

    private static readonly Dictionary<string, string> Files = Repository.Projects("src").ToDictionary(NameOf);

    public static TheoryData<string> Projects() => [.. Files.Keys.Order()];

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_imports_only_what_its_row_allows_and_nothing_from_a_higher_layer(string project)
    {
        Assert.True(Allowed.TryGetValue(project, out string[]? allowed), $"add {project} here and to docs/internals/architecture.md");
        Assert.Empty(ReferencesOf(Files[project]).Except(allowed));
        Assert.All(allowed, imported => Assert.InRange(LayerOf(imported), 0, LayerOf(project)));
    }

    [Fact]
    public void Every_project_of_the_table_exists() => Assert.Equal(Allowed.Keys.Order(), Files.Keys.Order());

    [Fact]
    public void The_banned_symbols_apply_to_exactly_the_deterministic_projects() =>
        Assert.Equal(Deterministic.Order(), Files.Values.Where(IsPure).Select(NameOf).Order());

    [Fact]
    public void A_reference_is_never_inherited()
    {
        XDocument properties = XDocument.Load(Repository.Path("Directory.Build.props"));
        Assert.Equal("true", properties.Descendants("DisableTransitiveProjectReferences").Single().Value);
    }

    [Fact]
    public void The_simulator_replaces_network_and_disk_and_so_does_not_import_them()
    {
        string[] references = ReferencesOf(Repository.Path("tests/Holdfast.Simulation/Holdfast.Simulation.csproj"));
        Assert.DoesNotContain("Io", references);
        Assert.DoesNotContain("Server", references);
    }

    private static int LayerOf(string project) => Array.IndexOf(Layers, Repository.Relative(Files[project]).Split('/')[1]);

    private static bool IsPure(string project) =>
        XDocument.Load(project).Descendants("PureRoom").SingleOrDefault()?.Value == "true";

    private static string[] ReferencesOf(string project) =>
    [
        .. XDocument.Load(project).Descendants("ProjectReference").Select(reference => NameOf(reference.Attribute("Include")!.Value)),
    ];

    private static string NameOf(string project) => Path.GetFileNameWithoutExtension(project)["Holdfast.".Length..];
}
