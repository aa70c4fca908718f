using System.Text.Json.Serialization;

namespace Holdfast.Api;

/// <summary>A change of the cluster's libraries: the value of <see cref="Operation.SetLibraries"/>, as JSON.</summary>
/// <param name="Version">The <see cref="FunctionLibraries.Version"/> that it was made for. If they have been changed since, it fails with <see cref="FaultCode.ConditionFailed"/>.</param>
public sealed record LibraryChange(ulong Version)
{
    /// <summary>Whether all that there are go.</summary>
    public bool RemovesAll { get; init; }

    /// <summary>The names of those that go.</summary>
    public IReadOnlyList<string> Removed { get; init; } = [];

    /// <summary>Those that come, each in the place of the one of its name.</summary>
    public IReadOnlyList<FunctionLibrary> Put { get; init; } = [];
}

/// <summary>How <see cref="LibraryChange"/> is written.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(LibraryChange))]
public sealed partial class LibraryJson : JsonSerializerContext;
