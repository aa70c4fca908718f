using Holdfast.Api;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Target;

namespace Holdfast.Rest.Listing;

/// <summary>Which keys a listing shows as one: those that are alike up to a delimiter after the prefix, as object stores do.</summary>
/// <param name="PrefixLength">How much of each key is the listing's prefix, in which delimiters don't count.</param>
/// <param name="Delimiters">What ends the name of a folder; none: keys are shown by themselves.</param>
internal readonly record struct Folders(int PrefixLength, IReadOnlyList<byte[]> Delimiters)
{
    /// <summary>The parameter that may be given more than once.</summary>
    public const string Parameter = "delimiter";

    /// <summary>Reads what a query asks for.</summary>
    public static Problem? Read(QueryParameters parameters, out Folders folders)
    {
        folders = new Folders(parameters.BytesOrEmpty("prefix").Length, [.. parameters.All(Parameter)]);
        return folders.Delimiters.Any(static delimiter => delimiter.Length == 0)
            ? Problem.Of(FaultCode.BadRequest, $"'{Parameter}' is empty. Specify the text that separates folder names, such as '/'.")
            : null;
    }

    /// <summary>The name of the folder that a key is in, with its delimiter; empty when it is in none.</summary>
    public ReadOnlySpan<byte> Of(ReadOnlySpan<byte> key)
    {
        int length = 0;
        foreach (byte[] delimiter in Delimiters)
        {
            int found = key[PrefixLength..].IndexOf(delimiter);
            int end = PrefixLength + found + delimiter.Length;
            length = found >= 0 && (length == 0 || end < length) ? end : length;
        }

        return key[..length];
    }

    /// <summary>A range that goes on after a folder leaves out all that is in it.</summary>
    public ListingRange GoOn(in ListingRange range) =>
        range.AfterStart && range.Start.Length > PrefixLength && Of(range.Start).Length == range.Start.Length ? range.After(range.Start) : range;
}
