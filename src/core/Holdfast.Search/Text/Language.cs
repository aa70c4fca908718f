using Lucene.Net.Tartarus.Snowball;
using Lucene.Net.Tartarus.Snowball.Ext;

namespace Holdfast.Search;

/// <summary>A language that has a Snowball stemmer.</summary>
public sealed class Language
{
    // The library's Finnish stemmer is left out, because it misses common endings such as -seen and -siin.
    private static readonly Language[] All =
    [
        new("armenian", static () => new ArmenianStemmer()),
        new("basque", static () => new BasqueStemmer()),
        new("catalan", static () => new CatalanStemmer()),
        new("danish", static () => new DanishStemmer()),
        new("dutch", static () => new DutchStemmer()),
        new("english", static () => new EnglishStemmer()),
        new("french", static () => new FrenchStemmer()),
        new("german", static () => new GermanStemmer()),
        new("hungarian", static () => new HungarianStemmer()),
        new("irish", static () => new IrishStemmer()),
        new("italian", static () => new ItalianStemmer()),
        new("norwegian", static () => new NorwegianStemmer()),
        new("portuguese", static () => new PortugueseStemmer()),
        new("romanian", static () => new RomanianStemmer()),
        new("russian", static () => new RussianStemmer()),
        new("spanish", static () => new SpanishStemmer()),
        new("swedish", static () => new SwedishStemmer()),
        new("turkish", static () => new TurkishStemmer()),
    ];

    private Language(string name, Func<SnowballProgram> createProgram) => (Name, CreateProgram) = (name, createProgram);

    public static Language English { get; } = Named("english");

    public string Name { get; }

    internal Func<SnowballProgram> CreateProgram { get; }

    internal static Language Named(string name) => Array.Find(All, known => known.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw SearchException.Unsupported($"LANGUAGE {name}");
}
