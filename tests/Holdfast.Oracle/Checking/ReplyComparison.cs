using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Recording;
using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Checking;

/// <summary>Compares replies exactly, except for the differences that docs/reference/guarantees.md names.</summary>
internal sealed class ReplyComparison(History history)
{
    public bool Matches(Request request, Reply expected, Reply actual) => request switch
    {
        { IsTransaction: true } => EachMatches(request.Commands, expected, actual),
        _ => Matches(request.Commands[0], expected, actual),
    };

    private static bool HasSameItems(Reply expected, Reply actual, int wordsPerItem)
    {
        return expected.Items is null || actual.Items is null
            ? expected == actual
            : expected.Type == actual.Type && Sorted(expected.Items).SequenceEqual(Sorted(actual.Items));

        IEnumerable<string> Sorted(Reply[] items) =>
            items.Chunk(wordsPerItem).Select(item => string.Join(' ', item.AsEnumerable())).Order(StringComparer.Ordinal);
    }

    private bool Matches(Command command, Reply expected, Reply actual) => expected == actual || command.Name switch
    {
        "SMEMBERS" or "SINTER" or "SUNION" or "SDIFF" or "KEYS" or "GEOSEARCH" => HasSameItems(expected, actual, 1),
        "DBSIZE" => !history.HasOnlyOwnKeys && expected.Type == actual.Type,
        "HKEYS" => history.Scope.HasLargeValues && HasSameItems(expected, actual, 1),
        "HGETALL" => history.Scope.HasLargeValues && HasSameItems(expected, actual, 2),
        "PUBLISH" => !history.WasHealthy && actual.Type == ':' && int.Parse(actual.Text!) <= RoundScope.Subscribers,
        _ => command.Calls.Length > 0 && EachMatches(command.Calls, expected, actual),
    };

    private bool EachMatches(Command[] commands, Reply expected, Reply actual) =>
        expected.Items?.Length == commands.Length && actual.Items?.Length == commands.Length
            ? expected.Type == actual.Type && commands.Index().All(at => Matches(at.Item, expected.Items[at.Index], actual.Items[at.Index]))
            : expected == actual;
}
