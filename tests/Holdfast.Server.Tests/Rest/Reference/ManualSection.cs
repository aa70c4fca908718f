using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Reference;

/// <summary>The table rows under one second-level heading of a page in the manual.</summary>
internal sealed class ManualSection
{
    private readonly string _path;
    private readonly List<string> _lines;

    /// <summary>The indexes of the lines that are table rows, without the header rows.</summary>
    private readonly List<int> _rows = [];

    public ManualSection(string page, string heading)
    {
        _path = Repository.PathOf(page);
        _lines = [.. File.ReadLines(_path)];
        int start = _lines.IndexOf($"## {heading}");
        Assert.True(start >= 0, $"{page} has no heading '{heading}'.");
        bool isInTable = false;
        for (int i = start + 1; i < _lines.Count && !_lines[i].StartsWith("## ", StringComparison.Ordinal); i++)
        {
            if (isInTable && _lines[i].StartsWith('|'))
            {
                _rows.Add(i);
            }
            else
            {
                isInTable = _lines[i].StartsWith("| ---", StringComparison.Ordinal);
            }
        }
    }

    /// <summary>The first cell of each row, without backticks.</summary>
    public IEnumerable<string> Keys => _rows.Select(row => CellsOf(row)[0].Trim('`'));

    /// <summary>The last cell of a row. It is written by hand, so a rewrite keeps it.</summary>
    public string MeaningOf(string key)
    {
        int index = Keys.ToList().IndexOf(key);
        Assert.True(index >= 0, $"Add the row \"| `{key}` | Its meaning. |\" to {_path}, then run this test with HOLDFAST_REWRITE=1.");
        return CellsOf(_rows[index])[^1];
    }

    /// <summary>Checks the rows of the section's only table, or replaces them if <c>HOLDFAST_REWRITE=1</c> is set.</summary>
    public void AssertRowsOrRewrite(IEnumerable<string> expected)
    {
        if (Environment.GetEnvironmentVariable("HOLDFAST_REWRITE") == "1")
        {
            string[] page = [.. _lines[.._rows[0]], .. expected, .. _lines[(_rows[^1] + 1)..]];
            File.WriteAllLines(_path, page);
            return;
        }

        Assert.True(
            expected.SequenceEqual(_rows.Select(row => _lines[row])),
            $"{_path} is out of date. Run: HOLDFAST_REWRITE=1 dotnet test tests/Holdfast.Server.Tests --filter ReferencePage");
    }

    private string[] CellsOf(int row) => _lines[row].Trim('|').Split('|', StringSplitOptions.TrimEntries);
}
