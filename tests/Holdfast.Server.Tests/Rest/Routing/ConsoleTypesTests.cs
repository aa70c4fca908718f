using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Routing;

/// <summary>
/// The console's TypeScript types are generated from the OpenAPI document and checked in, so that a build needs no Node.js. The file's
/// header has a checksum of the generator's input and output, so this test needs Node.js only to regenerate it.
/// </summary>
public sealed class ConsoleTypesTests : HostedTest
{
    private const string Output = "src/server/Holdfast.Rest/Console/Site/api/schema.d.ts";
    private const string Regenerate = "HOLDFAST_REWRITE=1 dotnet test tests/Holdfast.Server.Tests --filter ConsoleTypes";

    // openapi-typescript (MIT) is widely used, reads OpenAPI 3.1 and emits only types, so the console ships none of its code.
    // It prints them with the API of TypeScript 5.
    private const string NpxArguments = "--yes --package=openapi-typescript@7.13.0 --package=typescript@5.9.3 -- "
        + "openapi-typescript openapi.json --output schema.d.ts --immutable --array-length --default-non-nullable=false";

    [Fact]
    public async Task The_generated_types_match_the_OpenAPI_document()
    {
        string input = await ReadSchemasAsync();
        string path = Repository.PathOf(Output);
        if (Environment.GetEnvironmentVariable("HOLDFAST_REWRITE") == "1")
        {
            await File.WriteAllTextAsync(path, WithHeader(input, await GenerateAsync(input)));
        }

        string text = await File.ReadAllTextAsync(path);
        string types = text.Split("\n\n", 2)[^1];
        Assert.True(text == WithHeader(input, types), $"{Output} is out of date or was edited by hand. Run: {Regenerate}");
    }

    private static string WithHeader(string input, string types) =>
        $"// Generated from the OpenAPI document. To update it, run:\n// {Regenerate}\n"
        + $"// Checksum: {Convert.ToHexStringLower(SHA256.HashData(Bytes(NpxArguments + input + types)))}\n\n{types}";

    private static async Task<string> GenerateAsync(string input)
    {
        string folder = Directory.CreateTempSubdirectory("holdfast-types-").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder, "openapi.json"), input);
            var start = new ProcessStartInfo("npx", NpxArguments)
            {
                WorkingDirectory = folder,
                RedirectStandardError = true,
                UseShellExecute = false,
            };
            using Process npx = Process.Start(start)!;
            string errors = await npx.StandardError.ReadToEndAsync();
            await npx.WaitForExitAsync();
            Assert.True(npx.ExitCode == 0, $"npx {NpxArguments} failed: {errors}");
            string text = await File.ReadAllTextAsync(Path.Combine(folder, "schema.d.ts"));
            return text[text.IndexOf("export ", StringComparison.Ordinal)..];
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>The document without its routes and version, so that only a change to a schema makes the file out of date.</summary>
    private async Task<string> ReadSchemasAsync()
    {
        JsonNode document = JsonNode.Parse((await Host.SendAsync("GET", "/openapi/v1.json")).Text)!;
        return new JsonObject
        {
            ["openapi"] = document["openapi"]!.DeepClone(),
            ["info"] = new JsonObject { ["title"] = "Holdfast", ["version"] = "1" },
            ["components"] = new JsonObject { ["schemas"] = document["components"]!["schemas"]!.DeepClone() },
        }.ToJsonString();
    }
}
