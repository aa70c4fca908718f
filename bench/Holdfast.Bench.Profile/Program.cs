using System.IO.Compression;
using Holdfast.Bench.Profile;

// Code that ran less often is start-up code. It would triple the size of the profile.
const long MinimumCount = 200;

if (args is not [string programFolder, string output, _, ..])
{
    Console.Error.WriteLine("usage: Holdfast.Bench.Profile PROGRAM_FOLDER OUTPUT.mibc RECORDING...");
    return 2;
}

var program = ProgramAssemblies.Load(programFolder);
var writer = new MibcWriter(program);
RecordedMethod[] hot =
[
    .. RecordedMethod.Merge(args[2..].SelectMany(file => Recording.Parse(File.ReadLines(file))))
        .Where(method => method.HighestCount >= MinimumCount),
];
int written = hot.Count(writer.TryAdd);
if (written == 0 || written < hot.Length * 0.8)
{
    Console.Error.WriteLine($"only {written} of {hot.Length} recorded methods are in {programFolder}; record that build again");
    return 1;
}

// The compilers accept a ZIP archive whose entry is named after the archive.
await using (FileStream file = File.Create(output))
await using (var archive = new ZipArchive(file, ZipArchiveMode.Create))
{
    ZipArchiveEntry entry = archive.CreateEntry($"{Path.GetFileName(output)}.dll", CompressionLevel.SmallestSize);
    entry.LastWriteTime = new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
    await using Stream content = await entry.OpenAsync();
    await content.WriteAsync(writer.ToArray());
}

Console.WriteLine($"{output} has {written} methods; {hot.Length - written} generic or ambiguous ones were left out");
return 0;
