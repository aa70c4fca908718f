using System.Buffers;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.LongCalls;

namespace Holdfast.Keyspace.Tests.Documents;

/// <summary>Replicas replay these commands from older logs, so a released result never changes.</summary>
public sealed class DocumentCommandTests : IDisposable
{
    private const string Sample = """{"n":7,"s":"é","b":true,"a":[3,1,4],"o":{"n":2.5,"a":[{"x":1,"y":null}]}}""";

    private readonly DocumentKeyspace _keyspace = new();

    public void Dispose() => _keyspace.Dispose();

    [Theory]
    [InlineData(" { \"a\" : [ 1 ,\n2 ] } ", """{"a":[1,2]}""")]
    [InlineData("""{"a":1,"b":{"c":1,"c":[]},"\u0061":3}""", """{"a":3,"b":{"c":[]}}""")]
    [InlineData("""["\u00e9\/\u000A\u001F\ud83d\ude00\""]""", """["é/\n\u001f😀\""]""")]
    [InlineData("[1.0,2.50,1e3,0.00001,0.000001,1e15,1e16,-0,0e0]", "[1.0,2.5,1000.0,0.00001,1e-6,1000000000000000.0,1e16,-0.0,0.0]")]
    [InlineData("[18446744073709551615,18446744073709551616,5e-324]", "[18446744073709551615,1.8446744073709552e19,5e-324]")]
    [InlineData("[2.98023223876953125e-8,4.1045368012983762e-289]", "[2.9802322387695312e-8,4.1045368012983762e-289]")]
    [InlineData("[0.10000000000000001,-9223372036854775808,1e23]", "[0.1,-9223372036854775808,1e23]")]
    [InlineData("[1,\n]", "- invalid JSON: expected value at line 2 column 1")]
    [InlineData("1e999", "- invalid JSON: number out of range at line 1 column 6")]
    [InlineData("{}}", "- invalid JSON: trailing characters at line 1 column 3")]
    public void Text_is_stored_in_canonical_form(string input, string expected) =>
        Assert.Equal(expected, _keyspace.Run(Function.JsonSet, "$", input) is var reply && reply == "Ok" ? _keyspace.Text : reply);

    [Theory]
    [InlineData("get $..n", "[7,2.5]")]
    [InlineData("get o.a[0]['x'];get $.a[-1,0];get $.a[1:];get $.a[::2]", "1;[4,3];[1,4];[3,4]")]
    [InlineData("get $.a[?(@>$.o.n&&@!=4||@==1)];get $..[?(@.y==null)].x;get $[?(@=~'(?i)^É')]", """[3,1];[1];["é"]""")]
    [InlineData("get n b;get n $.z;get z", """{"n":7,"b":true};{"n":[7],"$.z":[]};- Path '$.z' does not exist""")]
    [InlineData("get indent > newline | space _ o.a", """[|>{|>>"x":_1,|>>"y":_null|>}|]""")]
    [InlineData("get $.a[", "- Error occurred on position 4, the JSON path needs an index, a slice, a quoted name, '*' or a filter")]
    [InlineData("type $.*;strlen s;arrlen $..a;objlen;objkeys o", "*5 integer string boolean array object;2;*2 3 1;5;*2 n a")]
    [InlineData("""arrindex $..a {"y":null,"x":1};arrindex a 4 0 -1;resp o.a""", "*2 -1 0;-1;*2 [ *5 { x 1 y Null")]
    [InlineData("set $.z 1 xx;set $.n 1 nx;set $.z.y 1;set $.a[3] 1;set $.z 1;get z", "Null;Null;Null;- array index out of range;Ok;1")]
    [InlineData("mset $.n 8 $.s {;mset $.o {} $.o.a[0] 1;get n o",
        """- invalid JSON: key must be a string at line 1 column 2;Ok;{"n":7,"o":{}}""")]
    [InlineData("""merge o {"n":null,"a":{"p":null,"q":1}};get o""", """Ok;{"a":{"q":1}}""")]
    [InlineData("clear $.*;get;del $..*;get", """3;{"n":0,"s":"é","b":true,"a":[],"o":{}};5;Null""")]
    [InlineData("numincrby $..n 1;nummultby n 0.5;numpowby a[0] 3;toggle b;strappend s \"x\"", "[8,3.5];4.0;27;false;3")]
    [InlineData("nummultby $.a[*] 3074457345618258602;get a", "- numeric overflow;[3,1,4]")]
    [InlineData("arrinsert $..a 2 0;arrinsert a -1 7 8;arrpop a 0;arrtrim a 1 -2;get a", "- index out of bounds;5;3;2;[7,8]")]
    [InlineData("del $[?(@=~'x')]", "- Holdfast does not support the operator =~ in JSON writes")]
    public void Commands_give_their_results(string commands, string expected)
    {
        _keyspace.Run(Function.JsonSet, "$", Sample);

        Assert.Equal(expected, string.Join(';', commands.Split(';').Select(_keyspace.Run)));
    }

    [Theory]
    [InlineData(2, 0.5, 1.4142135623730951)]
    [InlineData(1.5, 2, 2.25)]
    [InlineData(-2.5, 3, -15.625)]
    [InlineData(10, -3, 0.001)]
    [InlineData(0.5, 1074, double.Epsilon)]
    [InlineData(0.5, 1e300, 0)]
    public void Powers_are_rounded_to_the_nearest_double(double number, double exponent, double expected)
    {
        _keyspace.Run(Function.JsonSet, "$", number);

        Assert.Equal(expected, double.Parse(_keyspace.Run(Function.JsonNumPowBy, ".", exponent), CultureInfo.InvariantCulture));
    }

    [Fact]
    public void A_command_over_a_limit_changes_nothing()
    {
        string deep = new string('[', 128) + new string(']', 128);
        _keyspace.Run(Function.JsonSet, "$", deep);

        Assert.StartsWith("- recursion limit", _keyspace.Run("arrappend $..* []"));
        Assert.StartsWith("- recursion limit", _keyspace.Run($"set $[0] {deep}"));
        Assert.StartsWith("- JSON limit exceeded: the document", _keyspace.Run($"arrappend $..* \"{new string('x', 10_000)}\""));
        Assert.StartsWith("- JSON limit exceeded: the path visits", _keyspace.Run("get $..*..*..*..*..*..x"));
        Assert.Equal(deep, _keyspace.Text);
        _keyspace.AssertSound();
    }

    [Theory]
    [InlineData(1 << 20, "string")]
    [InlineData((1 << 20) + 1, "Null")]
    public void Restore_stores_no_document_above_the_limit(int bytes, string type)
    {
        var log = new ArrayBufferWriter<byte>();
        byte[] head = [0, 0, .. BulkScript.Text($"\"{new string('x', bytes - 2)}\"")];
        EditLog.Begin(KeyType.Json, log);
        EditLog.Add(new EditItem { Step = EditStep.Clear }, log);
        EditLog.Add(new EditItem { Step = EditStep.Put, Name = [0], Value = head }, log);

        _keyspace.Run(Function.Restore, log.WrittenSpan.ToArray(), new byte[sizeof(long)], new byte[1]);

        Assert.Equal(type, _keyspace.Run("type"));
    }

    [Theory]
    [InlineData("$[0]", false)]
    [InlineData("$..n", true)]
    [InlineData("$[0] $", true)]
    [InlineData("indent _ $", true)]
    public void A_read_of_most_of_a_large_document_is_expected_to_take_long(string arguments, bool isLong)
    {
        _keyspace.Run($"set $ [{string.Join(',', Enumerable.Repeat(Sample, 10_000))}]");
        Command get = BulkScript.Call(Function.JsonGet, 1, ["k", .. arguments.Split(' ')]);

        Assert.Equal(isLong, _keyspace.State.Estimates.MayTakeLong(get.Value, get.Slots));
    }

    [Fact]
    public void The_work_of_an_update_does_not_grow_with_the_document()
    {
        long StepsWith(int lines)
        {
            _keyspace.Run($"set $ [{string.Join(',', Enumerable.Repeat(Sample, lines))}]");
            _keyspace.State.Calls.AppliedSteps = 0;
            Assert.Equal("[8]", _keyspace.Run($"numincrby $[{lines / 2}].n 1"));
            return _keyspace.State.Calls.AppliedSteps;
        }

        Assert.InRange(StepsWith(10_000), 1, 2 * StepsWith(12));
    }

    [Fact]
    public void Inserts_at_one_place_keep_their_order_and_rarely_move_neighbors()
    {
        const int Inserts = 1_000;
        List<string> expected = [.. Enumerable.Repeat("null", 5_000)];
        _keyspace.Run($"set $ [{string.Join(',', expected)}]");
        _keyspace.State.Calls.AppliedSteps = 0;
        for (int i = 0; i < Inserts; i++)
        {
            expected.Insert(2_000 + (i / 2), $"{i}");
            _keyspace.Run($"arrinsert $ {2_000 + (i / 2)} {i}");
        }

        Assert.Equal($"[{string.Join(',', expected)}]", _keyspace.Text);
        Assert.InRange(_keyspace.State.Calls.AppliedSteps / Inserts, 1, 10_000);
        _keyspace.AssertSound();
    }

    [Theory]
    [InlineData("[0.12345678901234567,1.50,1e-7,1e300]", true)]
    [InlineData("""{"a\n":"\u0001"}""", true)]
    [InlineData("1e999", false)]
    [InlineData("[1, 2]", false)]
    [InlineData("[1.]", false)]
    [InlineData("""["\/"]""", false)]
    [InlineData("""{"a":1,"a":2}""", false)]
    public void An_item_is_valid_only_if_readers_can_rely_on_its_text(string text, bool isValid)
    {
        var put = new EditItem { Step = EditStep.Put, Name = [0], Value = [0, 0, .. text.Select(static letter => (byte)letter)] };
        Assert.Equal(isValid, StoredTypes.Of(KeyType.Json).IsValid(put, count: 0, call: default));
    }

    [Theory]
    [InlineData("$", 1_000, false)]
    [InlineData("$", 100_000, true)]
    [InlineData("$..a", 1, true)]
    public void Only_a_short_replacement_of_the_root_needs_no_estimate(string path, int bytes, bool mayBeLong) =>
        Assert.Equal(mayBeLong, CallEstimates.MayBeLong(BulkScript.Call(Function.JsonSet, 1, "k", path, new byte[bytes]).Value));

    [Fact]
    public void The_stored_items_never_change()
    {
        string numbers = string.Join(',', Enumerable.Range(0, 1_000));
        _keyspace.Run($$"""set $ {"numbers":[{{numbers}}],"mixed":[{{numbers}},{{Sample}}],"last":null}""");
        _keyspace.Run("arrinsert mixed 1 true false");
        _keyspace.Run("del last");

        Assert.Equal(1249475555360627487ul, _keyspace.State.Checksum);
    }
}
