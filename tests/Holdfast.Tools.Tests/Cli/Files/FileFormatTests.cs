using System.IO.Compression;
using System.Text;
using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Files;

/// <summary>Files of pairs as people save them give what a clean one gives, or a message that says what is wrong.</summary>
public sealed class FileFormatTests : IDisposable
{
    private const string Lines = "{\"key\":\"a\",\"value\":\"é\"}\n{\"key\":\"b\",\"value\":\"2\"}\n";
    private const string Csv = "key,value\na,é\nb,2\n";

    private readonly TemporaryDirectory _directory = new();
    private readonly CliRun _cli = new();

    public static TheoryData<string, string> Texts => new()
    {
        { "lines", Lines },
        { "no last line end", Lines.TrimEnd() },
        { "empty lines", "\n \n" + Lines.Replace("\n", "\n\t\n\n", StringComparison.Ordinal) },
        { "commas between lines", "{\"key\":\"a\",\"value\":\"é\"},\n{\"key\":\"b\",\"value\":\"2\"},\n" },
        { "letter case", "{\"Key\":\"a\",\"VALUE\":\"é\"}\n{\"Value\":\"2\",\"KEY\":\"b\"}\n" },
        { "comments", "// saved today\n/* a\nnote */ {\"key\":\"a\",\"value\":\"é\"} // one\n{\"key\":\"b\",\"value\":\"2\"}\n// the end" },
        { "an array with comments", "// saved today\n[{\"key\":\"a\",\"value\":\"é\"}, /* and */ {\"key\":\"b\",\"value\":\"2\"} // the end\n]\n" },
        { "an object of keys with comments", "/* mine */ {\"a\":\"é\", // one\n\"b\":\"2\" /* two */ } // the end\n" },
        { "an array", """[{"key":"a","value":"é"},{"key":"b","value":"2"}]""" },
        { "an array over lines", "[\n  {\n    \"key\": \"a\",\n    \"value\": \"é\"\n  },\n  {\n    \"key\": \"b\",\n    \"value\": \"2\",\n  },\n]\n" },
        { "objects over lines", "{\n  \"key\": \"a\",\n  \"value\": \"é\"\n}\n{\n  \"key\": \"b\",\n  \"value\": \"2\"\n}\n" },
        { "an object of keys", """{"a":"é","b":"2"}""" },
        { "an object of keys and numbers", "{\n  \"a\": \"é\",\n  \"b\": 2\n}\n" },
        { "an answer of the HTTP API", """{"items":[{"key":"a","value":"é","revision":7},{"key":"b","value":"2"}],"next":null}""" },
        { "Consul's", """[{"key":"a","flags":0,"value":"w6k="},{"key":"b","flags":0.0,"value":"Mg=="}]""" },
        { "Consul's, an object a line, with numbers as text", "{\"value\":\"w6k=\",\"Flags\":\"0\",\"Key\":\"a\"}\n{\"key\":\"b\",\"flags\":0,\"value\":\"Mg==\"}\n" },
        { "etcd's", """{"header":{"cluster_id":1},"kvs":[{"key":"YQ==","create_revision":2,"mod_revision":2,"version":1,"value":"w6k="},{"key":"Yg==","create_revision":3,"mod_revision":3,"version":1,"value":"Mg=="}],"count":2}""" },
        { "etcd's, sorted by name", """{"count":2,"header":{"cluster_id":1},"kvs":[{"create_revision":2,"key":"YQ==","mod_revision":2,"value":"w6k="},{"create_revision":3,"key":"Yg==","mod_revision":3,"value":"Mg=="}]}""" },
        { "etcd's fields", "\"ClusterID\" : 1\n\"Key\" : \"a\"\n\"Value\" : \"é\"\n\"Lease\" : 0\n\n\"Key\" : \"b\"\n\"Value\" : \"2\" \n\"Lease\" : 0\n\"More\" : false\n\"Count\" : 2\n" },
        { "csv", Csv },
        { "csv with quotes", "\"key\",\"value\"\n\"a\",\"é\"\n\"b\",\"2\"\n" },
        { "csv with semicolons", Csv.Replace(',', ';') },
        { "csv with tabs", Csv.Replace(',', '\t') },
        { "csv that names its separator", "sep=|\n" + Csv.Replace(',', '|') },
        { "csv with a separator outside ASCII", "sep=§\n" + Csv.Replace(',', '§') },
        { "csv in other letter case and order", "Value, KEY\né, a\n2, b\n" },
        { "csv with a title and empty rows", "My pairs,\n,\nkey,value\n\na,é\n,\nb,2\n,\n" },
        { "csv with another name for the value", "key,Data\na,é\nb,2\n" },
        { "csv with an empty column", "key,value,\na,é,\nb,2,\n" },
    };

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Texts))]
    public async Task Each_form_gives_the_same_pairs_in_every_encoding_and_with_every_line_end(string form, string text)
    {
        (string Name, byte[] Bytes)[] files =
        [
            ("UTF-8", Encoding.UTF8.GetBytes(text)),
            ("UTF-8 with a mark", Marked(Encoding.UTF8, text)),
            ("UTF-16", Marked(Encoding.Unicode, text)),
            ("UTF-16, high bytes first", Marked(Encoding.BigEndianUnicode, text)),
            ("UTF-32", Marked(Encoding.UTF32, text)),
            ("gzip", Packed(Encoding.UTF8.GetBytes(text))),
            ("gzip of UTF-16", Packed(Marked(Encoding.Unicode, text))),
            ("CRLF", Encoding.UTF8.GetBytes(text.Replace("\n", "\r\n", StringComparison.Ordinal))),
            ("CR", Encoding.UTF8.GetBytes(text.Replace('\n', '\r'))),
        ];
        foreach ((string name, byte[] bytes) in files)
        {
            var cli = new CliRun();
            int status = await cli.RunAsync("import", Write(bytes));

            Assert.True(status == 0, $"{form}, {name}: {cli.Error}");
            Assert.Equal([new("a", "é"), new("b", "2")], cli.Client.Text());
            Assert.Equal(string.Empty, cli.Error);
        }
    }

    [Fact]
    public async Task Csv_fields_keep_their_text()
    {
        await ImportAsync("key,value\nquoted,\"a, \"\"b\"\"\nc\"\ninches,5\" disk\nblanks, x \nempty,\n3\",\"a,\"\"\"\n");

        Assert.Equal(
            new Dictionary<string, string>(StringComparer.Ordinal)
            {
                ["quoted"] = "a, \"b\"\nc",
                ["inches"] = "5\" disk",
                ["blanks"] = " x ",
                ["empty"] = string.Empty,
                ["3\""] = "a,\"",
            },
            _cli.Client.Text());
    }

    [Theory]
    [InlineData("key,value,ttl\na,1,30000\n")]
    [InlineData("key,value,TTL\na,1,3.0000E+04\n")]
    [InlineData("key,value,ttl\na,1,30s\n")]
    [InlineData("""{"key":"a","value":"1","TTL":30000}""")]
    [InlineData("""{"key":"a","value":"1","Ttl":"30000"}""")]
    [InlineData("""{"key":"a","value":"1","ttl":30000.0}""")]
    public async Task A_time_to_live_is_read_as_files_write_it(string text)
    {
        await ImportAsync(text);
        Assert.Equal(TimeSpan.FromSeconds(30), _cli.Client.LastTimeToLive);
    }

    [Theory]
    [InlineData("""{"key":"aw==","value":"dg==","Encoding":"Base64","keyEncoding":"base64"}""")]
    [InlineData("Key;Value;Encoding;Key Encoding\naw==;dg==;base64;BASE64\n")]
    public async Task Encodings_are_read_in_other_letter_case(string text)
    {
        await ImportAsync(text);
        Assert.Equal([new("k", "v")], _cli.Client.Text());
    }

    [Fact]
    public async Task A_value_that_is_json_is_kept_as_json()
    {
        await ImportAsync("""{"key":"a","value":{ "n": 1.50, "é": [true, null] }}""" + "\n" + """{"key":"b","value":12.50}""");
        Assert.Equal([new("a", """{"n":1.50,"é":[true,null]}"""), new("b", "12.50")], _cli.Client.Text());
    }

    [Fact]
    public async Task Fields_that_are_not_known_are_counted_and_named()
    {
        await ImportAsync("""{"key":"a","value":"1","colour":"red","revision":4}""" + "\n" + """{"key":"b","value":"1","colour":"red","x":{}}""");
        Assert.Equal("holdfast: ignored unknown fields or commands: \"colour\" (2×), \"x\" (1×)\n", _cli.Error);
        Assert.StartsWith("2 imported", _cli.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Name,Data\na,1\n", "line 1: expected columns named \"key\" and \"value\", but found \"Name\", \"Data\"; name the columns with a flag such as --columns key,value")]
    [InlineData("a,1\nb,2\n", "--columns key,value")]
    [InlineData("nonsense\n", "line 1: the file is neither JSON nor CSV")]
    [InlineData("x,1\nkey,value\na,1\n", "line 1: this line has several fields but comes before the header on line 2")]
    [InlineData("key,value\na,1,2\n", "line 2: the line has more fields than there are columns; put values that contain ',' in quotes")]
    [InlineData("key,value\na\n", "line 2: the \"value\" is missing")]
    [InlineData("key,value\n,1\n", "line 2: the key has 0 bytes")]
    [InlineData("key,value\na,1\nb,\"2\nc,3\n", "line 3: a quoted field is not closed; inside a quoted field, write a quote")]
    [InlineData("key,value\n\n5\" disk,\"2\nc,3\n", "line 3: a quoted field is not closed")]
    [InlineData("key,value\n5\" disk,\"a\"b\n", "line 2: a quoted field is not closed")]
    [InlineData("key,value\na,\"b\"\"", "line 2: a quoted field is not closed")]
    [InlineData("sep=\"\nkey\"value\n", "line 1: the file is neither JSON nor CSV")]
    [InlineData("key,value,ttl\na,1,30.000\n", "line 2: the \"ttl\" is '30.000'")]
    [InlineData("{\"key\":\"a\",\n\"value\":oops}\n", "line 1: invalid JSON at byte 9 of line 2")]
    [InlineData("{\"key\":\"a\",\"value\":\"\\ud83d\"}", "line 1: an escape such as \\ud83d is half of a surrogate pair")]
    [InlineData("{\"key\":\"a\",\"value\":[\"\\ud83d\"]}", "line 1: an escape such as \\ud83d is half of a surrogate pair")]
    [InlineData("{\"name\":\"a\"}\n{\"name\":\"b\"}\n", "line 1: the \"key\" is missing")]
    [InlineData("[{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"1\"}]", "line 2: a ',' or the closing ']' is missing")]
    [InlineData("[{\"key\":\"a\",\"value\":\"1\"}]\nx", "line 2: unexpected text follows")]
    public async Task What_is_not_clear_is_named_with_its_line_and_what_to_do(string text, string message)
    {
        string file = Write(Encoding.UTF8.GetBytes(text));
        Assert.Equal(1, await _cli.RunAsync("import", file));
        Assert.StartsWith($"holdfast: {file}, line ", _cli.Error, StringComparison.Ordinal);
        Assert.Contains(message, _cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"é\"}\n")]
    [InlineData("{\"key\":\"a\",\"value\":\"1\"}\n{\"value\":[\"é\"],\"key\":\"b\"}\n")]
    public async Task Another_encoding_is_named_and_can_be_told(string text)
    {
        string file = Write(Encoding.Latin1.GetBytes(text));
        Assert.Equal(1, await _cli.RunAsync("import", file));
        Assert.Contains("the text is not UTF-8", _cli.Error, StringComparison.Ordinal);
        Assert.Contains("--encoding windows-1252; 1 key was imported", _cli.Error, StringComparison.Ordinal);

        Assert.Equal(0, await _cli.RunAsync("import", file, "--encoding", "windows-1252"));
        Assert.Contains("é", _cli.Client.Text()["b"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8", "E9", 2)]
    [InlineData("utf-8", "E9", 9000)]
    [InlineData("utf-16", "00D8", 2)]
    [InlineData("utf-16BE", "DC00", 9000)]
    [InlineData("utf-32", "FFFFFFFF", 9000)]
    public async Task Invalid_bytes_are_named_with_their_line_and_the_flag(string name, string invalid, int line)
    {
        var encoding = Encoding.GetEncoding(name);
        string rows = string.Concat(Enumerable.Range(2, line - 2).Select(row => $"key{row},é𝄞\r\n"));
        byte[] valid = Marked(encoding, $"key,value\r\n{rows}b,");
        string file = Write([.. valid, .. Convert.FromHexString(invalid), .. encoding.GetBytes("\r\n")]);

        Assert.Equal(1, await _cli.RunAsync("import", file));
        Assert.Contains($"{file}, line {line}: the text is not {name.ToUpperInvariant()}; ", _cli.Error, StringComparison.Ordinal);
        Assert.Contains("--encoding", _cli.Error, StringComparison.Ordinal);

        // The advice must not skip the rows that were read ahead. Row 2 has the first key.
        int imported = _cli.Client.Text().Count;
        Assert.Contains(imported == 0 ? "nothing was imported" : $"--from-line {imported + 1}\n", _cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Csv, "latin1", "line 2: the text is not UTF-8")]
    [InlineData("\"ClusterID\" : 1\n\"Key\" : \"a\"\n\"Value\" : \"é\"\n\"More\" : false\n\"Count\" : 1\n", "latin1", "line 3: the text")]
    [InlineData(Csv, "utf-16", "line 1: the text has zero bytes")]
    [InlineData(Lines, "utf-16BE", "line 1: the text has zero bytes")]
    [InlineData(Lines, "utf-32", "line 1: the text has zero bytes")]
    public async Task Without_a_mark_another_encoding_needs_the_flag(string text, string encoding, string message)
    {
        string file = Write(Encoding.GetEncoding(encoding).GetBytes(text));
        Assert.Equal(1, await _cli.RunAsync("import", file));
        Assert.Contains(message, _cli.Error, StringComparison.Ordinal);
        Assert.Contains("--encoding", _cli.Error, StringComparison.Ordinal);
        Assert.Empty(_cli.Client.Text());

        Assert.Equal(0, await _cli.RunAsync("import", file, "--encoding", encoding));
        Assert.Equal("é", _cli.Client.Text()["a"]);
    }

    [Fact]
    public async Task A_mark_overrides_the_flag_and_no_character_is_reserved()
    {
        string file = Write(Marked(Encoding.UTF8, "key,value\na,é\uFFFF\uFFFD\n"));
        Assert.Equal(0, await _cli.RunAsync("import", file, "--encoding", "windows-1252"));
        Assert.Equal("é\uFFFF\uFFFD", _cli.Client.Text()["a"]);
    }

    [Theory]
    [InlineData("PK\u0003\u0004xxxx", "Excel workbook")]
    [InlineData("BZh9", "compressed by bzip2")]
    [InlineData("```json\n{}\n```\n", "Markdown")]
    [InlineData("<!doctype html><p>Sign in", "a web page")]
    public async Task What_is_no_text_is_named(string start, string name)
    {
        string file = Write(Encoding.Latin1.GetBytes(start));
        Assert.Equal(1, await _cli.RunAsync("import", file));
        Assert.Contains($"{file}: the file is ", _cli.Error, StringComparison.Ordinal);
        Assert.Contains(name, _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_packed_file_that_is_cut_off_is_an_error_and_not_fewer_pairs()
    {
        var random = new Random(3);
        byte[] packed = Packed(Encoding.UTF8.GetBytes(
            string.Concat(Enumerable.Range(0, 5000).Select(i => $"{{\"key\":\"{i}\",\"value\":\"{random.NextInt64()}\"}}\n"))));

        Assert.Equal(1, await _cli.RunAsync("import", Write(packed[..(packed.Length / 2)])));
        Assert.Contains("corrupt", _cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a,1\nb,2\n", "--columns", "key,value")]
    [InlineData("Name;Wert\na;1\nb;2\n", "--columns", "key,value", "--from-line", "2")]
    [InlineData("1,x,a\n2,x,b\n", "--columns", "value,-,key")]
    public async Task Columns_without_names_can_be_named(string text, params string[] flags)
    {
        Assert.Equal(0, await _cli.RunAsync(["import", Write(Encoding.UTF8.GetBytes(text)), .. flags]));
        Assert.Equal([new("a", "1"), new("b", "2")], _cli.Client.Text());
    }

    [Fact]
    public async Task Columns_that_name_no_value_are_refused()
    {
        Assert.Equal(2, await _cli.RunAsync("import", Write("a,1\n"u8.ToArray()), "--columns", "key,vlaue"));
        Assert.Contains("--columns: 'key,vlaue' must include \"key\" and \"value\"", _cli.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_import_goes_on_from_the_line_that_stopped_it()
    {
        string file = Write("key,value\na,1\nb,2,3\nc,3\n"u8.ToArray());
        Assert.Equal(1, await _cli.RunAsync("import", file));
        Assert.Contains("1 key was imported, including everything before line 3: resume with --from-line 3", _cli.Error, StringComparison.Ordinal);

        await File.WriteAllTextAsync(file, "key,value\na,9\nb,2\nc,3\n");
        Assert.Equal(0, await _cli.RunAsync("import", file, "--from-line", "3"));
        Assert.Equal([new("a", "1"), new("b", "2"), new("c", "3")], _cli.Client.Text());
    }

    [Fact]
    public async Task An_export_whose_name_says_so_is_packed_and_can_be_imported()
    {
        string file = _directory.PathOf("all.jsonl.gz");
        await _cli.Client.PutAsync("a"u8.ToArray(), "1"u8.ToArray());
        var to = new CliRun();

        Assert.Equal(0, await _cli.RunAsync("export", file, "--prefix", ""));
        Assert.Equal([0x1F, 0x8B], (await File.ReadAllBytesAsync(file))[..2]);
        Assert.Equal(0, await to.RunAsync("import", file));
        Assert.Equal([new("a", "1")], to.Client.Text());
    }

    private async Task ImportAsync(string text)
    {
        int status = await _cli.RunAsync("import", Write(Encoding.UTF8.GetBytes(text)));
        Assert.True(status == 0, _cli.Error);
    }

    private string Write(byte[] bytes)
    {
        string file = _directory.PathOf("pairs");
        File.WriteAllBytes(file, bytes);
        return file;
    }

    private static byte[] Marked(Encoding encoding, string text) => [.. encoding.GetPreamble(), .. encoding.GetBytes(text)];

    private static byte[] Packed(byte[] bytes)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(bytes);
        }

        return packed.ToArray();
    }
}
