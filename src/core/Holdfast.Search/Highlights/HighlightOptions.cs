using System.Text;

namespace Holdfast.Search;

/// <summary>The tags that <c>HIGHLIGHT</c> writes before and after each matching word.</summary>
internal sealed record WordTags(byte[] Open, byte[] Close);

/// <summary>The options of <c>SUMMARIZE</c>.</summary>
internal sealed record SummaryShape(int Fragments, int ContextWords, byte[] Separator);

/// <summary>The <c>HIGHLIGHT</c> and <c>SUMMARIZE</c> options of a query. Those for named fields override those for all.</summary>
internal sealed class HighlightOptions(IndexDefinition definition)
{
    private const int AllFields = -1;

    private static readonly WordTags DefaultTags = new([.. "<b>"u8], [.. "</b>"u8]);
    private static readonly SummaryShape DefaultShape = new(Fragments: 3, ContextWords: 20, [.. "... "u8]);

    // By the numbers of the fields.
    private readonly Dictionary<int, WordTags> _tags = [];
    private readonly Dictionary<int, SummaryShape> _shapes = [];

    public WordTags? TagsOf(IndexField field) => _tags.GetValueOrDefault(field.Number) ?? _tags.GetValueOrDefault(AllFields);

    public SummaryShape? ShapeOf(IndexField field) => _shapes.GetValueOrDefault(field.Number) ?? _shapes.GetValueOrDefault(AllFields);

    public bool Changes(IndexField field) => field.Type == FieldType.Text && (TagsOf(field) is not null || ShapeOf(field) is not null);

    public void ReadHighlight(ArgumentCursor arguments)
    {
        int[] fields = ReadFields(arguments);
        WordTags tags = arguments.TryTake("TAGS") ? new(arguments.Take("TAGS"), arguments.Take("TAGS")) : DefaultTags;
        Array.ForEach(fields, field => _tags[field] = tags);
    }

    public void ReadSummarize(ArgumentCursor arguments)
    {
        int[] fields = ReadFields(arguments);
        SummaryShape shape = DefaultShape;
        while (TryReadShape(arguments, shape) is { } changed)
        {
            shape = changed;
        }

        Array.ForEach(fields, field => _shapes[field] = shape);
    }

    private static SummaryShape? TryReadShape(ArgumentCursor arguments, SummaryShape shape) =>
        arguments.TryTake("FRAGS") ? shape with { Fragments = arguments.TakeInteger("FRAGS") }
        : arguments.TryTake("LEN") ? shape with { ContextWords = arguments.TakeInteger("LEN") }
        : arguments.TryTake("SEPARATOR") ? shape with { Separator = arguments.Take("SEPARATOR") }
        : null;

    private int[] ReadFields(ArgumentCursor arguments) => arguments.TryTake("FIELDS") && arguments.TakeList("FIELDS") is [_, ..] names
        ? [.. names.Select(NumberOf)]
        : [AllFields];

    private int NumberOf(byte[] name) => definition.Find(Encoding.UTF8.GetString(name))?.Number
        ?? throw new SearchException($"No such property `{SearchException.Quote(name)}`");
}
