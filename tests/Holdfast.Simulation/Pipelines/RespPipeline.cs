using System.Buffers;
using System.Text;
using Holdfast.Access;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp;

namespace Holdfast.Simulation;

/// <summary>A Redis client's connection, served by the real <see cref="RespSession"/>.</summary>
internal sealed class RespPipeline(World world, SimHost host, SeededRandom random, RespFrontEnds frontEnds)
    : PipelineConnection(world, host, random), IRespOutput
{
    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly RedisReplyBuilder _replies = new();
    private readonly RespOptions _options = new() { Bugs = EngineFactory.BugsOf(world.Options.Bug) };
    private readonly int _engine = random.Next(EngineIndex.MaxEngines);
    private RespSession? _session;
    private byte[] _input = [];
    private int _answered;
    private bool _hasEnded;

    /// <summary>Takes the messages of a connection that has subscribed.</summary>
    public Action<string>? OnMessage { get; init; }

    /// <inheritdoc/>
    public override bool OrdersTransactions => true;

    /// <inheritdoc/>
    public IBufferWriter<byte> Writer => _output;

    /// <inheritdoc/>
    public long UnsentBytes => _output.WrittenCount;

    /// <inheritdoc/>
    public void Changed()
    {
        if (_output.WrittenCount > 0)
        {
            byte[] bytes = _output.WrittenSpan.ToArray();
            _output.ResetWrittenCount();
            Account.Send(bytes.Length);
            ToClient(() => ReadReplies(bytes));
        }

        if (_input.Length >= _session!.NeededBytes && (_session.WantsInput || _session.NextEngine is not null))
        {
            PostToServer(Consume);
        }
    }

    /// <inheritdoc/>
    public void RequestClose() => ToClient(Close);

    /// <inheritdoc/>
    public void Post(Action work) => PostToServer(work);

    protected override byte[] Encode(PipelinedCommand command, int position) =>
        Encoding.Latin1.GetBytes($"*{command.Words.Length}\r\n{string.Concat(command.Words.Select(word => $"${word.Length}\r\n{word}\r\n"))}");

    protected override void Receive(ISimNode node, byte[] bytes)
    {
        if (_session is null && frontEnds.Of(Host, node) is { } server)
        {
            _session = new RespSession(_options, server, this, new Caller("client:1", IsLocal: true, "resp"), Host.Address);
            IsStrict = RespFrontEnds.IsStrict(Host);
            _session.NextEngine = _engine % node.Engines.Count is > 0 and var engine ? engine : null;
        }

        _input = [.. _input, .. bytes];
        Consume();
    }

    public override void Dispose()
    {
        _hasEnded = true;
        _session?.Dispose();
        Account.Close();
    }

    /// <summary>The text of a reply, with spaces between the elements of an array; null for a null or an empty array.</summary>
    private static string? TextOf(RedisReply reply) =>
        reply.Items.Count > 0 ? string.Join(' ', reply.Items.Select(TextOf))
        : reply.IsNull || reply.Type == RespType.Array ? null
        : Encoding.Latin1.GetString(reply.Bytes!);

    private void Consume()
    {
        if (_session is null || _hasEnded)
        {
            return;
        }

        if (_session.NextEngine is not null)
        {
            _session.Leave();
            _session.Arrive();
        }

        if (_input.Length >= _session.NeededBytes && _session.WantsInput)
        {
            _input = _input[_session.Consume(_input)..];
        }
    }

    private void ReadReplies(ReadOnlySpan<byte> bytes)
    {
        while (_replies.TryRead(ref bytes, out RedisReply? reply))
        {
            // A transaction that reads a key does so in its first command.
            bool isReadingExec = reply.Items.Count > 0 && _answered < Sent.Count && Sent[_answered] is { Words: ["EXEC"], Reads: not null };
            string? value = TextOf(isReadingExec ? reply.Items[0] : reply);
            if (value?.StartsWith("message ", StringComparison.Ordinal) == true)
            {
                OnMessage!(value.Split(' ')[^1]);
            }
            else if (reply.IsError)
            {
                Complete(_answered++, value!.StartsWith("UNKNOWN", StringComparison.Ordinal) ? CommandOutcome.Unknown : CommandOutcome.NotApplied, value);
            }
            else
            {
                // A blocking pop whose partition has no leader times out, although there is an element.
                bool hasTimedOut = value is null && Sent[_answered] is { Words: ["BLPOP" or "BLMOVE", ..], Expected: not "" };
                Complete(_answered++, hasTimedOut ? CommandOutcome.NotApplied : CommandOutcome.Done, value);
            }
        }
    }
}
