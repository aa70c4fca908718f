using System.Text.Json;

namespace Holdfast.Primitives.Tests;

public sealed class SafeTextTests
{
    [Theory]
    [InlineData("a\u001b[31m\r\n\t\0", @"a\u001b[31m\r\n\t\u0000")]
    [InlineData("\u007f\u0085\u009b", @"\u007f\u0085\u009b")]
    [InlineData("\u202a\u202e\u2066\u2069\u200e\u200f\u061c", @"\u202a\u202e\u2066\u2069\u200e\u200f\u061c")]
    [InlineData("\u2028\u2029", @"\u2028\u2029")]
    public void Control_and_bidirectional_characters_become_escapes_that_json_reads_back(string text, string escaped)
    {
        Assert.Equal(escaped, SafeText.Escape(text));
        using var json = JsonDocument.Parse($"\"{escaped}\"");
        Assert.Equal(text, json.RootElement.GetString());
    }

    [Fact]
    public void Text_of_any_script_stays_as_it_is()
    {
        const string text = "C:\\größe \u05e9\u05dc\u05d5\u05dd 日本 \u0645\u06cc\u200c\u0631 👩\u200d💻";
        Assert.Same(text, SafeText.Escape(text));
    }
}
