using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;

namespace Holdfast.ConsoleSite;

/// <summary>The files of the console that are embedded in this assembly. Immutable.</summary>
internal sealed class SiteFiles
{
    private const string PageName = "index.html";

    private readonly Dictionary<string, SiteFile> _files = new(StringComparer.Ordinal);

    private SiteFiles(Assembly assembly)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var byName = new SortedDictionary<string, SiteFile>(StringComparer.Ordinal);
        foreach (string resource in assembly.GetManifestResourceNames().Order(StringComparer.Ordinal))
        {
            using Stream stream = assembly.GetManifestResourceStream(resource)!;
            byte[] packed = new byte[stream.Length];
            stream.ReadExactly(packed);
            byName[resource.Replace('\\', '/')] = new SiteFile(ContentTypeOf(resource), packed);
            hash.AppendData(packed);
        }

        // Modules name each other by relative paths, so they share one folder whose name changes with any of them.
        string folder = Convert.ToHexStringLower(hash.GetHashAndReset().AsSpan(0, 8));
        foreach ((string name, SiteFile file) in byName.Where(static file => file.Key != PageName))
        {
            _files.Add($"{folder}/{name}", file);
        }

        // Without these the browser would find the modules one after the other.
        IEnumerable<string> modules = _files.Keys.Where(IsNeededFirst).Select(static name => $"<link rel=\"modulepreload\" href=\"{name}\">");
        string page = Encoding.UTF8.GetString(byName[PageName].Unpack().Span)
            .Replace("<!-- modules -->", string.Join("\n  ", modules), StringComparison.Ordinal)
            .Replace("\"@/", $"\"{folder}/", StringComparison.Ordinal);
        Page = SiteFile.Pack(ContentTypeOf(PageName), Encoding.UTF8.GetBytes(page));
    }

    /// <summary>Those of this program.</summary>
    public static SiteFiles Embedded { get; } = new(typeof(SiteFiles).Assembly);

    /// <summary>The page that loads all others.</summary>
    public SiteFile Page { get; }

    /// <summary>All paths below the console's.</summary>
    public IReadOnlyCollection<string> Paths => _files.Keys;

    /// <summary>The file at a path below the console's; null when there is none.</summary>
    public SiteFile? Find(string path) => _files.GetValueOrDefault(path);

    /// <summary>The modules of other screens than the first come later.</summary>
    private static bool IsNeededFirst(string name) =>
        name.EndsWith(".js", StringComparison.Ordinal) && (!name.Contains("/screens/", StringComparison.Ordinal) || name.Contains("/screens/overview/", StringComparison.Ordinal));

    private static string ContentTypeOf(string name) => System.IO.Path.GetExtension(name) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        string other => throw new InvalidOperationException($"{name}: no content type is defined for {other} files"),
    };
}

/// <summary>A file as it is sent.</summary>
/// <param name="ContentType">What it is.</param>
/// <param name="Packed">Its bytes, compressed by gzip.</param>
internal sealed record SiteFile(string ContentType, ReadOnlyMemory<byte> Packed)
{
    /// <summary>Compresses a file.</summary>
    public static SiteFile Pack(string contentType, ReadOnlySpan<byte> bytes)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.SmallestSize))
        {
            gzip.Write(bytes);
        }

        return new SiteFile(contentType, packed.ToArray());
    }

    /// <summary>Its bytes, for clients that can't unpack them.</summary>
    public ReadOnlyMemory<byte> Unpack()
    {
        using var gzip = new GZipStream(new MemoryStream(Packed.ToArray()), CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        gzip.CopyTo(bytes);
        return bytes.ToArray();
    }
}
