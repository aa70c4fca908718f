using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Api;

namespace Holdfast.Keyspace.Tests.Documents;

public sealed class RandomDocumentTests : IDisposable
{
    private static readonly string[] Steps =
        [".a", ".b", ".*", "..a", "..*", "[0]", "[-1]", "[1,0,1]", "[1:3]", "['b','c']", "[?(@.a)]", "[?(@>3||@.b==$.a)]"];

    private readonly DocumentKeyspace _keyspace = new(sliceSteps: 500);
    private Random _random = new(1);

    public void Dispose() => _keyspace.Dispose();

    [Theory]
    [InlineData(1)]
    [LongRunData(2)]
    [LongRunData(3)]
    [Trait("Tier", "Extended")]
    public void A_document_in_containers_behaves_like_one_in_a_single_text(int seed)
    {
        _random = new Random(seed);
        using var plain = new DocumentKeyspace();
        string padding = new('~', 1_100);
        for (int i = 0; i < LongRun.Count(1_500, 30_000); i++)
        {
            string command = plain.Text.Length is < 30 or > 600 ? $"set $ {NextJson(depth: 3)}" : NextCommand();

            string reply = _keyspace.Run(command.Replace("~", padding));

            if (!reply.StartsWith("- JSON limit exceeded"))
            {
                Assert.Equal((command, plain.Run(command)), (command, reply.Replace(padding, "~")));
            }

            Assert.Equal((command, plain.Text), (command, _keyspace.Text.Replace(padding, "~")));
        }

        _keyspace.AssertSound();
    }

    [Fact]
    public void The_parser_accepts_the_same_mutated_texts_as_that_of_dotnet()
    {
        int accepted = 0;
        for (int i = 0; i < LongRun.Count(3_000, 200_000); i++)
        {
            string text = Mutate(NextJson(depth: 2).Replace("~", @"\n\u00e9"), "[]{},:\"\\ -+.01u\t");
            JsonNode? expected = null;
            bool isValid = Xunit.Record.Exception(() => expected = JsonNode.Parse(text)) is not JsonException;

            Assert.Equal((text, isValid), (text, _keyspace.Run(Function.JsonSet, "$", text) == "Ok"));
            Assert.True(!isValid || JsonNode.DeepEquals(expected, JsonNode.Parse(_keyspace.Text)), text);
            accepted += isValid ? 1 : 0;
        }

        Assert.True(accepted > 300);
    }

    [Fact]
    public void A_mutated_path_gives_an_array_or_a_syntax_error()
    {
        _keyspace.Run("""set $ {"a":[1,{"a":"x","b":[5]}],"b":{"a":null}}""");
        for (int i = 0; i < LongRun.Count(3_000, 200_000); i++)
        {
            string path = "$." + Mutate(NextPath()[1..].TrimStart('.') + Steps[i % Steps.Length], "[]().,:*?@$'\"\\ -9<=!~&|é");

            Assert.Matches(@"^(\[.*\]$|- Error occurred on position)", _keyspace.Run(Function.JsonGet, path));
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Items_that_do_not_fit_together_fail_only_the_command()
    {
        int malformed = 0;
        for (int i = 0; i < LongRun.Count(300, 10_000); i++)
        {
            var log = new ArrayBufferWriter<byte>();
            EditLog.Begin(KeyType.Json, log);
            EditLog.Add(new EditItem { Step = EditStep.Clear }, log);
            EditLog.Add(new EditItem { Step = EditStep.Put, Name = [0], Value = [(byte)_random.Next(4), 99, .. NextReference()] }, log);
            for (int items = _random.Next(12); items > 0; items--)
            {
                AddItem(log);
            }

            Assert.DoesNotMatch("^- ", _keyspace.Run(Function.Edit, log.WrittenSpan.ToArray(), ""));
            malformed += Enumerable.Range(0, 5).Count(_ => _keyspace.Run(NextCommand()).Contains("malformed"));
        }

        Assert.True(malformed > 30);
        _keyspace.AssertSound();
    }

    private void AddItem(ArrayBufferWriter<byte> log)
    {
        byte[] container = NextReference();
        byte[] position = [.. Enumerable.Repeat(Pick<byte>(0, 64, 127, 255), 7), (byte)_random.Next(3)];
        byte[] name = container[0] == 2 ? [(byte)'"', Pick("ab"u8), (byte)'"'] : [];
        byte[] value = _random.Next(2) == 0 ? NextReference() : Encoding.UTF8.GetBytes(NextJson(depth: 1));
        EditStep step = _random.Next(8) == 0 ? EditStep.Take : EditStep.Put;
        EditLog.Add(new EditItem { Step = step, Name = [.. container, .. position], Value = [.. name, .. value] }, log);
        if (name.Length > 0)
        {
            EditLog.Add(new EditItem { Step = EditStep.Put, Name = [3, .. container[1..], .. name], Value = position }, log);
        }
    }

    private byte[] NextReference() => [Pick<byte>(1, 2), 0, 0, 0, 0, 0, (byte)_random.Next(2)];

    private string NextCommand()
    {
        (string path, string json, int index) = (NextPath(), NextJson(depth: 2), _random.Next(-2, 3));
        return Pick(
            $"set {path} {json}", $"merge {path} {json}", $"mset {path} {json} {NextPath()} 1", $"del {path}", $"clear {path}",
            $"arrappend {path} {json} 1", $"arrinsert {path} {index} {json}", $"arrpop {path} {index}", $"arrtrim {path} {index} -2",
            $"numincrby {path} 1", $"toggle {path}", $"get {path}", $"arrindex {path} {json}", $"objkeys {path}", $"resp {path}");
    }

    private string NextPath() => "$" + string.Concat(_random.GetItems(Steps, _random.Next(3)));

    private string NextJson(int depth) => (depth == 0 ? 0 : _random.Next(5)) switch
    {
        0 => Pick("\"~\"", "\"~\"", "\"~\"", "null", "true", "2", "-7.25"),
        < 3 => $"[{string.Join(',', Enumerable.Range(0, _random.Next(5)).Select(_ => NextJson(depth - 1)))}]",
        _ => $"{{{string.Join(',', "abc".Where(_ => _random.Next(4) > 0).Select(name => $"\"{name}\":{NextJson(depth - 1)}"))}}}",
    };

    private string Mutate(string text, string alphabet)
    {
        int at = _random.Next(text.Length);
        return text.Remove(at, _random.Next(2)).Insert(at, new string(_random.GetItems<char>(alphabet, _random.Next(3))));
    }

    private T Pick<T>(params ReadOnlySpan<T> choices) => choices[_random.Next(choices.Length)];
}
