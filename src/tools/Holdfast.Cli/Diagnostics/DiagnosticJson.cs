using System.Text.Json.Serialization;
using Holdfast.Rest.Diagnostics;

namespace Holdfast.Cli.Diagnostics;

/// <summary>Reports on hot keys and memory, with the field names of the HTTP API.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(HotKeysBody))]
[JsonSerializable(typeof(ClusterHotKeys))]
[JsonSerializable(typeof(MemoryReportBody))]
internal sealed partial class DiagnosticJson : JsonSerializerContext;
