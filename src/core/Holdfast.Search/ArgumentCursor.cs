using System.Globalization;
using System.Text;

namespace Holdfast.Search;

/// <summary>Reads the arguments of a command in order. Each method takes the name of the option, for its error.</summary>
public sealed class ArgumentCursor(ArraySegment<byte[]> arguments)
{
    /// <summary>The arguments that are not taken yet.</summary>
    public ArraySegment<byte[]> Rest { get; private set; } = arguments;

    public bool HasMore => Rest.Count > 0;

    public static SearchException Invalid(string option, string problem) => new($"Bad arguments for {option}: {problem}");

    public static SearchException Unknown(string keyword) => new($"Unknown argument `{keyword}`");

    public byte[] Take(string option) => TakeMany(option, 1)[0];

    public string TakeText(string option) => Encoding.UTF8.GetString(Take(option));

    /// <summary>The next argument in upper case.</summary>
    public string TakeKeyword(string option = "the command") => SearchException.Quote(Take(option)).ToUpperInvariant();

    public bool TryTake(string keyword)
    {
        bool isNext = HasMore && Ascii.EqualsIgnoreCase(Rest[0], keyword);
        Rest = isNext ? Rest[1..] : Rest;
        return isNext;
    }

    public int TakeInteger(string option, int min = 0, int max = int.MaxValue) =>
        !long.TryParse(Take(option), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) ? throw WrongType(option)
        : number < min || number > max ? throw Invalid(option, $"Value is outside acceptable bounds, {min} to {max}")
        : (int)number;

    public double TakeNumber(string option) => Numbers.TryParse(Take(option), out double number) ? number : throw WrongType(option);

    /// <summary>Takes a count, and then so many arguments.</summary>
    public ArraySegment<byte[]> TakeList(string option) => TakeMany(option, TakeInteger(option));

    private static SearchException WrongType(string option) => Invalid(option, "Could not convert argument to expected type");

    private ArraySegment<byte[]> TakeMany(string option, int count)
    {
        ArraySegment<byte[]> taken = count <= Rest.Count ? Rest[..count] : throw Invalid(option, "Expected an argument, but none provided");
        Rest = Rest[count..];
        return taken;
    }
}
