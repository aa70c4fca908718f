using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Json;

/// <summary>One command while it runs: its documents, its other arguments and its result.</summary>
public ref struct JsonCall
{
    private ArgumentReader _arguments;

    /// <param name="command">The command.</param>
    /// <param name="keys">The items of each key. Only a command that <see cref="JsonCommand.SkipsOtherTypes"/> gets null.</param>
    /// <param name="arguments">The arguments after the keys.</param>
    /// <param name="budget">The limits.</param>
    /// <param name="maxResultBytes">The longest result.</param>
    public JsonCall(JsonCommand command, IDocumentItems?[] keys, ArgumentReader arguments, Budget budget, int maxResultBytes)
    {
        (Command, Keys, Budget, Result) = (command, keys, budget, new JsonResult(budget, maxResultBytes));
        _arguments = arguments;
        IsResp3 = command.DependsOnProtocol && arguments.Left > 0 && arguments.Next().SequenceEqual(Resp3Marker);
        IsTrial = command.Function == Function.JsonMSet && arguments.Left == (2 * keys.Length) + 1
            && arguments.Next().SequenceEqual(TrialMarker);
        _arguments = IsResp3 || IsTrial ? arguments : _arguments;
    }

    /// <summary>Precedes the arguments of a command that <see cref="JsonCommand.DependsOnProtocol"/>. It is no valid path.</summary>
    public static ReadOnlySpan<byte> Resp3Marker => [0xFF];

    /// <summary>Precedes the paths of a JSON.MSET that <see cref="IsTrial"/>. No Redis command has that number of arguments.</summary>
    public static ReadOnlySpan<byte> TrialMarker => [0xFE];

    public Budget Budget { get; }

    /// <summary>Whether the caller only wants to know if the command fails, so that its changes must be discarded.</summary>
    public bool IsTrial { get; }

    internal JsonCommand Command { get; }

    internal IDocumentItems?[] Keys { get; }

    internal JsonResult Result { get; }

    internal bool IsResp3 { get; }

    internal readonly int ArgumentsLeft => _arguments.Left;

    internal readonly IDocumentItems Items => Keys[0]!;

    /// <summary>Runs the command, and returns its result (<see cref="ResultReader"/>).</summary>
    /// <exception cref="DocumentException">The command has failed, and its changes must be discarded.</exception>
    public ReadOnlySpan<byte> Run()
    {
        Command.Body(ref this);
        return ArgumentsLeft == 0 ? Result.Buffer.Written : throw WrongArity();
    }

    /// <summary>About how many bytes it processes, given the memory of its documents. It consumes the call.</summary>
    public long EstimateBytes(long storedBytes)
    {
        const int ShortBytes = 64 << 10;
        long argumentBytes = 0;
        bool hasManyPaths = Command.Function == Function.JsonGet && ArgumentsLeft > 1;
        ArgumentReader rest = _arguments;
        for (int i = 0; rest.Left > 0; i++)
        {
            ReadOnlySpan<byte> argument = rest.Next();
            bool isPath = i == 0 || hasManyPaths || (Keys.Length > 1 && i % 2 == 0);
            argumentBytes += isPath && JsonPath.MayBranch(argument) ? int.MaxValue : argument.Length;
        }

        if (storedBytes < ShortBytes || argumentBytes > ShortBytes || Keys is not [not null] || hasManyPaths)
        {
            return (storedBytes * (hasManyPaths ? ArgumentsLeft : 1)) + argumentBytes;
        }

        // A definite path costs as much as its target, however large the document is.
        (long targetBytes, bool onlyAdds) = (0, Command.Function is Function.JsonArrAppend);
        try
        {
            new PathMatcher(new Document(Items, Budget)).Match(NextPath().Steps, (value, _) =>
                (targetBytes = ItemLayout.IsContainer(value) && !onlyAdds ? storedBytes : value.Length) == 0);
            return targetBytes + argumentBytes;
        }
        catch (DocumentException)
        {
            return storedBytes;
        }
    }

    internal static DocumentException NoSuchKey() => new("could not perform this operation on a key that doesn't exist");

    internal static DocumentException NoSuchPath(string path, string? alternative = null) =>
        new($"Path '{path}' does not exist{(alternative is null ? "" : $" or {alternative}")}");

    internal static DocumentException FormatOption() => new("Holdfast does not support the FORMAT option of JSON commands");

    internal readonly DocumentException WrongArity() => new($"wrong number of arguments for '{Command.Function.Row().Command}' command");

    /// <summary>The first key's document; null if the key is absent.</summary>
    internal readonly Document? Find() => Items.Count > 0 ? new Document(Items, Budget) : null;

    internal readonly DocumentUpdate BeginUpdate() => Items.Count > 0 ? new DocumentUpdate(Items, Budget) : throw NoSuchKey();

    internal ReadOnlySpan<byte> Next() => ArgumentsLeft > 0 ? _arguments.Next() : throw WrongArity();

    internal readonly JsonPath PathOf(ReadOnlySpan<byte> argument)
    {
        Budget.Meter(argument.Length);
        Budget.CountAllocation((long)argument.Length * DocumentPath.MemoryPerByte);
        return JsonPath.Parse(argument, isOfWrite: Command.Event != KeyEvent.None);
    }

    /// <summary>The next argument as a path, or else the root.</summary>
    internal JsonPath NextPath() => ArgumentsLeft > 0 ? PathOf(Next()) : JsonPath.LegacyRoot;

    internal ParsedJson NextJson() => JsonParser.Parse(Next(), Budget);

    internal long NextInteger(long? otherwise = null) => ArgumentsLeft == 0 && otherwise is { } preset ? preset
        : Next() is [.., >= (byte)'0'] text && JsonNumber.TryGetInteger(text, out long number) ? number
        : throw new DocumentException("Couldn't parse as integer");
}

/// <summary>Writes a result whose counts and lengths are known only afterwards.</summary>
internal sealed class JsonResult(Budget budget, int maxBytes)
{
    public TextBuffer Buffer { get; } =
        new(budget, maxBytes, static _ => new("the result is too long") { IsResultTooLong = true }, expectedBytes: 32);

    public ResultWriter Writer => new(Buffer);

    /// <summary>Starts an array or bytes, and returns where their contents start.</summary>
    public int Begin(ResultKind kind)
    {
        Buffer.Add([(byte)kind, 0, 0, 0, 0]);
        return Buffer.Length;
    }

    public void EndArray(int start, int count) => BinaryPrimitives.WriteInt32LittleEndian(Buffer.Written[(start - sizeof(int))..], count);

    public void EndBytes(int start) => EndArray(start, Buffer.Length - start);

    public void Bytes(ReadOnlySpan<byte> bytes)
    {
        int start = Begin(ResultKind.Bytes);
        Buffer.Add(bytes);
        EndBytes(start);
    }

    public void Number(ReadOnlySpan<byte> text)
    {
        if (JsonNumber.TryGetInteger(text, out long integer))
        {
            Writer.Integer(integer);
        }
        else
        {
            Writer.Double(JsonNumber.ToDouble(text));
        }
    }
}
