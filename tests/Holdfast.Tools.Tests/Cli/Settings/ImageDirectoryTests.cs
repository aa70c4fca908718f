using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Settings;

public sealed class ImageDirectoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string Image => _directory.PathOf("data");

    private string Configured => _directory.PathOf("data/redis");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("data/dump.rdb", true)]
    [InlineData("data/redis/manifest", true)]
    [InlineData("data/manifest", false)]
    [InlineData("data/log/0/segment", false)]
    [InlineData("data/snapshots/one", false)]
    public void The_configured_directory_is_used_unless_the_one_of_the_image_has_data(string file, bool usesConfigured)
    {
        Create(file);

        Assert.Equal(usesConfigured, ImageDirectory.YieldsTo(Configured, Image));
    }

    [Fact]
    public void Data_in_two_different_directories_is_refused()
    {
        Create("data/manifest");
        Create("data/redis/manifest");

        Assert.Contains("--data", Assert.Throws<UsageException>(() => ImageDirectory.YieldsTo(Configured, Image)).Message);
        Assert.False(ImageDirectory.YieldsTo($"{Image}/./", Image));
    }

    private void Create(string name)
    {
        string path = _directory.PathOf(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "x");
    }
}
