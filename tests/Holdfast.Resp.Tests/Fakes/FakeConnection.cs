using System.Buffers;
using System.Text;
using Holdfast.Access;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>
/// The host of one session, without a socket. Text stands for bytes, a character each. Unconsumed input is kept and offered
/// again as the contract says.
/// </summary>
public sealed class FakeConnection : IRespOutput, IDisposable
{
    private readonly FakeNode _node;
    private readonly List<byte> _input = [];
    private readonly Queue<Action> _delayed = new();
    private ArrayBufferWriter<byte> _output = new();

    public FakeConnection(FakeNode node, RespOptions options, Caller caller)
    {
        _node = node;
        Session = new RespSession(options, node.Server, this, caller, "127.0.0.1:8000");
    }

    public RespSession Session { get; }

    public IBufferWriter<byte> Writer => _output;

    /// <summary>Stands for bytes that the client does not take.</summary>
    public long UnsentBytes
    {
        get => field + (CountsOutput ? _output.WrittenCount : 0);
        set;
    }

    /// <summary>Whether what was written and not taken counts as unsent, too.</summary>
    public bool CountsOutput { get; set; }

    public bool CloseRequested { get; private set; }

    public bool IsClosedByHost { get; set; }

    public bool IsClosedByClient { get; set; }

    public int Changes { get; private set; }

    /// <summary>Input that the session has not used up.</summary>
    public int Unconsumed => _input.Count;

    /// <summary>Stands for bytes that the client has taken.</summary>
    public long SentBytes { get; set; }

    public long WrittenBytes => SentBytes + UnsentBytes;

    public void Post(Action work) => work();

    public void PostAfter(int delayMs, Action work) => _delayed.Enqueue(work);

    /// <summary>Lets time pass, runs the delayed work, and returns what was written.</summary>
    public string Wait(long ms)
    {
        _node.Clock.MonotonicMs += ms;
        RunDelayed();
        return Send("");
    }

    /// <summary>Runs the work that is delayed now, but none that this work delays.</summary>
    public void RunDelayed()
    {
        for (int due = _delayed.Count; due > 0; due--)
        {
            _delayed.Dequeue()();
        }
    }

    public void Changed() => Changes++;

    public void RequestClose() => CloseRequested = true;

    /// <summary>Whether the session gave its client up.</summary>
    public bool IsCutOff { get; private set; }

    public void CutOff() => IsCutOff = true;

    public void Dispose() => Session.Dispose();

    /// <summary>Gives input and offers it as long as the session takes it; nothing is delivered.</summary>
    public void Feed(string bytes)
    {
        _input.AddRange(Encoding.Latin1.GetBytes(bytes));
        Offer();
    }

    /// <summary>Offers again what was not used up.</summary>
    public void Offer()
    {
        int before;
        do
        {
            before = _input.Count;
            if (before == 0 || !Session.WantsInput)
            {
                return;
            }

            _input.RemoveRange(0, Session.Consume(_input.ToArray()));
        }
        while (_input.Count < before);
    }

    /// <summary>What was written since the last call.</summary>
    public string Take()
    {
        string text = Encoding.Latin1.GetString(_output.WrittenSpan);
        _output = new ArrayBufferWriter<byte>();
        return text;
    }

    /// <summary>Gives input, has everything answered, and returns what was written.</summary>
    public string Send(string bytes)
    {
        Feed(bytes);
        int before;
        do
        {
            before = _input.Count;
            _node.Gate.DeliverAll();
            Offer();
        }
        while (_input.Count < before || _node.Gate.Waiting > 0);
        return Take();
    }

    /// <summary>Sends one command as an array of bulk strings.</summary>
    public string Call(params string[] arguments) => Send(Encode(arguments));

    /// <summary>A command as an array of bulk strings.</summary>
    public static string Encode(params string[] arguments) =>
        string.Concat((string[])[$"*{arguments.Length}\r\n", .. arguments.SelectMany(PartsOf)]);

    // Arguments can have many megabytes, so they are copied only once.
    private static string[] PartsOf(string argument) => [$"${argument.Length}\r\n", argument, "\r\n"];
}
