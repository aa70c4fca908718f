using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Output;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Transfer.Migrate.Changes;

namespace Holdfast.Cli.Tests.Output;

/// <summary>How watches show the steps of a stream; the JSON is that of HTTP, too.</summary>
public sealed class EditTextTests
{
    [Theory]
    [InlineData(EditStep.Add, StreamPart.Entry, """{"op":"add","part":"entry","id":"1-2","fields":["a","b"]}""")]
    [InlineData(EditStep.Take, StreamPart.Entry, """{"op":"take","part":"entry","id":"1-2"}""")]
    [InlineData(EditStep.Trim, StreamPart.Entry, """{"op":"trim","part":"entry","id":"1-2"}""")]
    [InlineData(EditStep.Put, StreamPart.Counters, """{"op":"put","part":"counters","last_id":"1-2","max_deleted_id":"0-0","entries_added":3}""")]
    [InlineData(EditStep.Add, StreamPart.Group, """{"op":"add","part":"group","group":"g","last_id":"1-2","entries_read":3}""")]
    [InlineData(EditStep.Take, StreamPart.Group, """{"op":"take","part":"group","group":"g"}""")]
    [InlineData(EditStep.Add, StreamPart.Consumer, """{"op":"add","part":"consumer","group":"Zw==","consumer":"/w==","seen_ms":4,"encoding":"base64"}""")]
    [InlineData(EditStep.Put, StreamPart.Pending, """{"op":"put","part":"pending","group":"g","id":"1-2","consumer":"c","delivered_ms":4,"deliveries":3}""")]
    [InlineData(EditStep.Take, StreamPart.Pending, """{"op":"take","part":"pending","group":"g","id":"1-2"}""")]
    public void A_step_of_a_stream_names_its_item(EditStep step, StreamPart part, string json)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.Stream, log);
        byte[] consumer = [part == StreamPart.Consumer ? (byte)0xFF : (byte)'c'];
        new StreamItem { Part = part, Id = new StreamId(1, 2), Fields = "\u0001a\u0001b"u8, Group = "g"u8, Consumer = consumer, Count = 3, TimeMs = 4 }.AddTo(log, step);
        var output = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(output))
        {
            writer.WriteStartObject();
            EditJson.Write(writer, log.WrittenSpan);
            writer.WriteEndObject();
        }

        Assert.Equal($$"""{"type":"stream","done":[{{json}}]}""", Encoding.UTF8.GetString(output.WrittenSpan));
    }

    [Fact]
    public async Task A_watch_shows_each_command_on_a_stream_as_a_line()
    {
        await using var node = new HostedNode();
        await using ServerKeys cluster = await ServerKeys.OpenAsync(node.Endpoint);
        await cluster.GiveAsync("XGROUP CREATE k g 0 MKSTREAM");
        var options = new WatchOptions { Edits = true, From = await WatchPosition.NowAsync(node.Client, default) };
        await cluster.GiveAsync("XADD k 1-2 a b\tc", "XREADGROUP GROUP g ann STREAMS k >", "XACK k g 1-2", "XTRIM k MAXLEN 0", "XGROUP DESTROY k g");
        Assert.Equal(
            [
                @"stream add entry 1-2 a b\tc; put counters 1-2", "stream add consumer g ann; add pending g 1-2 ann; put group g 1-2", "stream take pending g 1-2", "stream trim entry 1-2",
                "stream take group g",
            ],
            await node.Client.WatchAsync(options).Where(told => told.Kind == WatchEventKind.Edit).Take(5).Select(EditText.Of).ToListAsync());
    }
}
