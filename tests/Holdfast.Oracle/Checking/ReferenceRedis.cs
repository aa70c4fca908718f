using System.Net.Sockets;
using Holdfast.Oracle.Protocol;
using Holdfast.Oracle.Recording;
using Holdfast.Oracle.Workload;

namespace Holdfast.Oracle.Checking;

/// <summary>What Redis did with a request.</summary>
internal sealed record Effect(Reply Reply, KeyValues Values, string[] Messages);

/// <summary>
/// The specification: a real Redis that runs a request on any state that it has produced before. One round trip restores the request's
/// keys, runs it and dumps the keys. Results are cached by the values of those keys alone.
/// </summary>
internal sealed class ReferenceRedis : IDisposable
{
    private readonly RoundScope _scope;
    private readonly RespConnection _commands;
    private readonly RespConnection _watcher;
    private readonly Subscriber[] _subscribers;
    private readonly List<Dump> _dumps = [new Dump(null, "-2")];
    private readonly Dictionary<Dump, int> _numbers = [];
    private readonly Dictionary<(Request, KeyValues), Effect> _effects = [];
    private readonly Dictionary<(Request, KeyValues, UInt128), bool> _touches = [];
    private KeyValues _loaded;

    public ReferenceRedis(Func<Socket> connect, RoundScope scope)
    {
        _scope = scope;
        _commands = new RespConnection(connect());
        _watcher = new RespConnection(connect());
        _subscribers = [.. Enumerable.Range(0, RoundScope.Subscribers).Select(_ => new Subscriber(new(connect()), scope.Channel))];
        _numbers[_dumps[0]] = 0;
        Require(_commands.Pipeline([["HELLO", $"{scope.Protocol}"], ["DEL", .. scope.Keys]]));
    }

    /// <summary>How many requests Redis has run.</summary>
    public int Calls { get; private set; }

    public UInt128 MaskOf(IEnumerable<string> keys) => KeyValues.MaskOf(keys.Select(IndexOf));

    /// <summary>Runs a request. The effect has values only for the request's keys.</summary>
    /// <param name="request">The request.</param>
    /// <param name="values">The values of the request's keys, and of no others.</param>
    public Effect Run(Request request, KeyValues values)
    {
        if (!_effects.TryGetValue((request, values), out Effect? effect))
        {
            _effects[(request, values)] = effect = Execute(request, values);
        }

        return effect;
    }

    /// <summary>Whether the request aborts another client's transaction that watches the keys in the mask.</summary>
    public bool Touches(Request request, KeyValues values, UInt128 watched)
    {
        if (!_touches.TryGetValue((request, values, watched), out bool touches))
        {
            Require(_commands.Pipeline(Restore(request, values)));
            Require([_watcher.Call(["WATCH", .. _scope.Keys.Where(key => (MaskOf([key]) & watched) != 0)])]);
            _ = Execute(request, values);
            _touches[(request, values, watched)] = touches = _watcher.Pipeline([["MULTI"], ["EXEC"]])[1].IsNull;
        }

        return touches;
    }

    public void Dispose()
    {
        _ = _commands.Call(["DEL", .. _scope.Keys]);
        _commands.Dispose();
        _watcher.Dispose();
        Array.ForEach(_subscribers, subscriber => subscriber.Dispose());
    }

    private static void Require(IEnumerable<Reply> replies)
    {
        if (replies.FirstOrDefault(reply => reply.Type == '-') is { } error)
        {
            throw new InvalidOperationException($"the reference Redis returned {error}");
        }
    }

    private int IndexOf(string key) => Array.IndexOf(_scope.Keys, key);

    private Effect Execute(Request request, KeyValues values)
    {
        Calls++;
        List<string[]> pipeline = Restore(request, values);
        int restores = pipeline.Count;

        // In a transaction, a blocking command returns at once. That is what it does at the moment when it is served or times out.
        pipeline.AddRange(request.IsBlocking ? Request.Transaction(request.Commands).Wire : request.Wire);
        int end = pipeline.Count;
        string[] written = request.IsRead ? [] : request.Keys;
        pipeline.AddRange(written.SelectMany(key => new string[][] { ["DUMP", key], ["PEXPIRETIME", key] }));

        Reply[] replies = _commands.Pipeline(pipeline);
        Require(replies.Take(restores).Concat(replies.Skip(end)));
        foreach ((string key, Reply[] pair) in written.Zip(replies.Skip(end).Chunk(2)))
        {
            _loaded = _loaded.With(IndexOf(key), NumberOf(new Dump(pair[0].Text, pair[1].Text!)));
        }

        Reply reply = replies[end - 1];
        if (request.IsBlocking)
        {
            reply = reply.Items![0].IsNull ? Reply.NullArray(_scope.Protocol) : reply.Items[0];
        }

        return new Effect(reply, _loaded.Only(MaskOf(request.Keys)), request.Tags.Length == 0 ? [] : CollectMessages());
    }

    private List<string[]> Restore(Request request, KeyValues values)
    {
        List<string[]> commands = [];
        foreach (string key in request.Keys)
        {
            int index = IndexOf(key);
            if (_loaded[index] != values[index])
            {
                (string? payload, string expiry) = _dumps[values[index]];
                string deadline = expiry == "-1" ? "0" : expiry;
                commands.Add(payload is null ? ["DEL", key] : ["RESTORE", key, deadline, payload, "REPLACE", "ABSTTL"]);
                _loaded = _loaded.With(index, values[index]);
            }
        }

        return commands;
    }

    private int NumberOf(Dump dump)
    {
        if (!_numbers.TryGetValue(dump, out int number))
        {
            _numbers[dump] = number = _dumps.Count;
            _dumps.Add(dump);
        }

        return number;
    }

    private string[] CollectMessages()
    {
        List<string> messages = [];
        _subscribers[0].Collect(messages);
        return [.. messages];
    }

    private sealed record Dump(string? Payload, string Expiry);
}
