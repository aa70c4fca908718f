using System.Text;
using Holdfast.Api;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Tests.Format;

/// <summary>The format of manifests is frozen: backups outlive the programs that wrote them.</summary>
public sealed class ManifestTests
{
    private const string Json = """
        {"format":1,"kind":"changes","cluster":"ab","name":"shop","label":"staging","version":"0.2.0","time":"2026-03-04T05:06:07.089+00:00","from":[1,2],"to":[3,4],"flushed":[0,4],"count":2,"users":{"version":1,"users":[{"kind":"set","name":"ada","rules":["on"],"add_secrets":[],"used_secrets":{},"remove_secrets":[],"asked_ms":0,"session_key":""}]},"files":[{"name":"ab/data/x/0001.gz","bytes":10,"unpacked":20,"sha256":"00"}]}
        """;

    private static readonly BackupManifest Manifest = new()
    {
        Kind = BackupKind.Changes,
        Cluster = "ab",
        Name = "shop",
        Label = "staging",
        Version = "0.2.0",
        Time = new DateTimeOffset(2026, 3, 4, 5, 6, 7, 89, TimeSpan.Zero),
        From = [1, 2],
        To = [3, 4],
        Flushed = [0, 4],
        Count = 2,
        Users = new BackupUsers(1, [new UserChange { Kind = UserChangeKind.Set, Name = "ada", Rules = ["on"] }]),
        Files = [new BackupFile("ab/data/x/0001.gz", 10, 20, "00")],
    };

    [Fact]
    public void A_manifest_is_a_line_of_json_and_its_checksum()
    {
        string[] lines = Encoding.UTF8.GetString(ManifestText.Write(Manifest)).Split('\n');
        Assert.Equal(Json, lines[0]);
        Assert.Equal(64, lines[1].Length);
        Assert.Equal("", lines[2]);
    }

    [Fact]
    public void It_is_read_as_it_was_written()
    {
        BackupManifest read = ManifestText.Read("m", ManifestText.Write(Manifest));
        Assert.Equal(Manifest.Time, read.Time);
        Assert.Equal(Manifest.Flushed, read.Flushed);
        Assert.Equal(Manifest.Files, read.Files);
        Assert.Equal("ada", Assert.Single(read.Users!.Users).Name);
    }

    [Fact]
    public void A_newer_format_is_refused_and_named()
    {
        DamagedBackupException refused = Assert.Throws<DamagedBackupException>(() => ManifestText.Read("m", ManifestText.Write(Manifest with { Format = BackupManifest.NewestFormat + 1 })));
        Assert.Contains("upgrade Holdfast", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("c/pairs/20260304T050607.089Z-00ff", true)]
    [InlineData("c/data/20260304T050607.089Z-00ff/0001.gz", true)]
    [InlineData("c/pairs/notes.txt", false)]
    [InlineData("c/pairs/20260304-x", false)]
    [InlineData("notes.txt", false)]
    public void A_files_name_tells_the_time_of_its_part(string name, bool isOurs) => Assert.Equal(isOurs ? Manifest.Time : null, BackupNames.TimeOf(name));
}
