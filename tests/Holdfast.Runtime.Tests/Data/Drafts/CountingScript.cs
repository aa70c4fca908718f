using System.Buffers;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Loads <see cref="CountingScript"/>s at one engine, and counts the runs there.</summary>
internal sealed class CountingLoader : IProgramLoader
{
    public int Runs { get; set; }

    public IPortableProgram? Load(ReadOnlySpan<byte> call, List<byte[]> keys)
    {
        CountingScript script = CountingScript.Parse(this, Encoding.UTF8.GetString(call).Split('\n'));
        keys.AddRange(script.Keys);
        return script;
    }
}

/// <summary>
/// A portable program of words: <c>+key</c> increments a key, <c>?key</c> reads it, <c>-key</c> deletes it, <c>*prefix</c> counts keys,
/// <c>&gt;key</c> appends a byte, <c>~key</c> reads its idle time, and <c>!key</c> only declares it. Its result is the sum of the numbers.
/// <c>@channel</c> publishes the sum so far, <c>#</c> counts all keys by a scan, and <c>.</c> ends the script if the last key was absent.
/// <c>=key</c> stores a value of 5 MiB, and <c>%</c> computes for 1,500 slices.
/// </summary>
internal sealed class CountingScript(CountingLoader loader, string text, CountingScript? next) : IPortableProgram
{
    private readonly ArrayBufferWriter<byte> _messages = new();

    public long Result { get; private set; }

    public IKeyProgram? Following => next;

    public IEnumerable<byte[]> Keys =>
        text.Split(' ').Where(word => word[0] == '!').Select(word => Encoding.UTF8.GetBytes(word[1..])).Concat(next?.Keys ?? []);

    private string Call => next is null ? text : $"{text}\n{next.Call}";

    public static CountingScript Parse(CountingLoader loader, string[] texts) =>
        new(loader, texts[0], texts.Length > 1 ? Parse(loader, texts[1..]) : null);

    public void Run(IKeyCopies copies)
    {
        loader.Runs++;
        Result = 0;
        _messages.ResetWrittenCount();
        bool wasFound = false;
        foreach (string word in text.Split(' ').Where(word => word[0] != '!').TakeWhile(_ => !copies.LacksKey))
        {
            if (word == ".")
            {
                if (!wasFound)
                {
                    return;
                }

                continue;
            }

            if (word == "%")
            {
                for (long cost = 0; cost < 6_000_000_000 && copies.MayContinue(cost);)
                {
                    cost += 1_000_000;
                }

                continue;
            }

            if (word == "#")
            {
                Scan(copies);
                continue;
            }

            var request = new Request { Key = Encoding.UTF8.GetBytes(word[1..]), Argument = word[0] == '+' ? 1 : 0 };
            if (word[0] == '@')
            {
                byte[] sum = Encoding.UTF8.GetBytes($"{Result}");
                new Request { Operation = Operation.Publish, Key = request.Key, Value = sum }.Write(_messages);
                continue;
            }

            request.Operation = word[0] switch
            {
                '+' => Operation.Increment,
                '>' => Operation.Append,
                '=' => Operation.Put,
                '?' => Operation.Get,
                '-' => Operation.Delete,
                '~' => Operation.Measure,
                _ => Operation.List,
            };
            request.Argument = word[0] == '~' ? (long)UseMeasure.IdleTime : request.Argument;
            request.Value = word[0] == '*' ? KeyRange.EndOfPrefix(request.Key) : word[0] == '>' ? [1] : [];
            request.Value = word[0] == '=' ? new byte[5 << 20] : request.Value;
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(Fakes.Requests.Encode(request), replies);
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies.WrittenSpan, out Reply reply, out _));
            wasFound = reply.Flags.HasFlag(ReplyFlags.Found);
            Result += word[0] != '?' ? reply.Number : long.TryParse(reply.Payload, out long number) ? number : 0;
        }
    }

    public void MoveMessages(IBufferWriter<byte> commit) => commit.Write(_messages.WrittenSpan);

    public bool TryWriteCall(IBufferWriter<byte> output, bool withSource)
    {
        output.Write(Encoding.UTF8.GetBytes(Call));
        return true;
    }

    public bool TryWriteResult(IBufferWriter<byte> output)
    {
        output.Write(BitConverter.GetBytes(Result));
        return true;
    }

    public void ReadResult(ReadOnlySpan<byte> result) => Result = BitConverter.ToInt64(result);

    private void Scan(IKeyCopies copies)
    {
        long cursor = 0;
        do
        {
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(Fakes.Requests.Encode(new Request { Operation = Operation.Scan, Argument = cursor }), replies);
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies.WrittenSpan, out Reply reply, out _));
            for (ReadOnlySpan<byte> page = reply.Payload; PageItem.TryRead(ref page, out _);)
            {
                Result++;
            }

            cursor = reply.Number;
        }
        while (cursor != 0);
    }
}
