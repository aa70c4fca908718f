using System.Globalization;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>
/// Sends sequential batches that are written as text, one operation per string: a function or operation, then its arguments, separated
/// by spaces. The arguments that start with a brace are the keys.
/// </summary>
internal sealed class CommandClient(TestCluster cluster)
{
    private ulong _id;

    /// <summary>Runs a batch and returns each result as text.</summary>
    public string[] Run(params string[] commands) => Results(Wait(Begin(node: 0, token: "", commands)));

    public BatchSink Begin(uint node, string token, params string[] commands)
    {
        var batch = new BatchBuilder();
        Array.ForEach(commands, command => batch.Add(Parse(command.Split(' '))));
        Request request = batch.ToRequest(Encoding.UTF8.GetBytes(commands[0].Split(' ')[1]), sequential: true);
        request.Id = ++_id;
        request.Flags |= RequestFlags.WithoutRevisions;
        request.Token = Encoding.UTF8.GetBytes(token);
        var sink = new BatchSink();
        cluster.Submit(node, Requests.Encode(request), sink);
        return sink;
    }

    /// <summary>Sends each command as one request of a <see cref="PipelinePack"/>.</summary>
    public BatchSink BeginPack(uint node, params string[] commands)
    {
        var pack = new PipelinePack();
        foreach (string command in commands)
        {
            var batch = new BatchBuilder();
            batch.Add(Parse(command.Split(' ')));
            pack.Add(batch.ToRequest("k"u8, sequential: true));
        }

        var sink = new BatchSink();
        Request request = pack.ToRequest(Encoding.UTF8.GetBytes(commands[0].Split(' ')[1])) with { Id = ++_id };
        cluster[node].Engine.Open(sink).Submit(Requests.Encode(request));
        return sink;
    }

    public BatchSink Wait(BatchSink sink)
    {
        cluster.Until(() => sink.Reply is not null);
        return sink;
    }

    public static string[] Results(BatchSink sink)
    {
        Assert.True(sink.Reply!.Fault == FaultCode.None, $"{sink.Reply.Fault}: {sink.Reply.Payload}");
        List<string> results = [];
        ReadOnlySpan<byte> items = sink.Payload;
        while (BatchItem.TryRead(ref items, out BatchItem item))
        {
            results.Add(item.Fault == FaultCode.None
                ? TextOf(item.Payload)
                : $"{item.Fault} {Encoding.UTF8.GetString(item.Payload)}".TrimEnd());
        }

        return [.. results];
    }

    public static string TextOf(ReadOnlySpan<byte> result)
    {
        List<string> words = [];
        for (var reader = new ResultReader(result); reader.TryRead(out ResultNode node);)
        {
            words.Add(node.Kind switch
            {
                ResultKind.Bytes => Encoding.UTF8.GetString(node.Bytes),
                ResultKind.Integer => node.Number.ToString(CultureInfo.InvariantCulture),
                ResultKind.Double => node.Double.ToString(CultureInfo.InvariantCulture),
                ResultKind.Array or ResultKind.Set or ResultKind.Pairs => $"*{node.Number}",
                _ => $"{node.Kind}",
            });
        }

        return string.Join(' ', words);
    }

    public static Request Parse(string[] words)
    {
        byte[][] arguments = [.. words.Skip(1).Select(Encoding.UTF8.GetBytes)];
        if (words[0] == "Absent")
        {
            return new Request { Operation = Operation.Check, Flags = RequestFlags.IfAbsent, Key = arguments[0] };
        }

        if (!Enum.TryParse(words[0], out Function function))
        {
            return new Request { Operation = Enum.Parse<Operation>(words[0]), Key = arguments[0], Value = arguments.ElementAtOrDefault(1) };
        }

        byte[] body = new byte[CallBody.HeaderBytes + arguments.Sum(argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, function, words.Count(word => word.StartsWith('{')), arguments.Length);
        foreach (byte[] argument in arguments)
        {
            writer.Add(argument);
        }

        return new Request { Operation = function.Operation(), Key = arguments[0], Value = body };
    }
}
