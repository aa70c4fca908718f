using System.Text;

namespace Holdfast.Lua.Tests.Corpus;

/// <summary>Scripts whose answers Redis gave (record.sh). Each line of a file is a script, and the same line of its .expected is the answer.</summary>
public sealed class CorpusTests
{
    private static readonly LuaLimits Limits = new(Steps: 100_000_000, MemoryBytes: 256 << 20);

    private static string PathOf(string file) => Path.Combine(AppContext.BaseDirectory, "Lua", "Corpus", file);

    [Theory]
    [InlineData("language")]
    [InlineData("syntax")]
    [InlineData("strings")]
    [InlineData("data")]
    [InlineData("more")]
    [InlineData("random")]
    [InlineData("compatibility")]
    public void Scripts_answer_as_they_do_in_Redis(string file)
    {
        var harness = LuaScript.Compile(File.ReadAllBytes(PathOf("harness.lua")), "user_script");
        var state = new LuaState();
        var scripts = File.ReadAllLines(PathOf(file + ".txt"));
        var expected = File.ReadAllLines(PathOf(file + ".expected"), Encoding.Latin1);
        Assert.Equal(scripts.Length, expected.Length);

        var differences = new List<string>();
        for (var i = 0; i < scripts.Length; i++)
        {
            if (scripts[i].Length == 0 || scripts[i][0] == '#')
            {
                continue;
            }

            state.SetGlobalStrings("ARGV", [Encoding.UTF8.GetBytes(scripts[i].Replace('⏎', '\n'))]);
            var answer = Encoding.Latin1.GetString(state.Run(harness, Limits).Bytes);
            state.Reset();
            if (answer != expected[i])
            {
                differences.Add($"line {i + 1}: {scripts[i]}\n  Redis: {expected[i]}\n  here:  {answer}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
    }
}
