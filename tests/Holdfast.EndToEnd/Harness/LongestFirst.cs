using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Harness;

/// <summary>Starts the collections with a shared fixture first. They take longest, and would otherwise run alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    /// <inheritdoc/>
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) => testCollections
        .OrderBy(static collection => collection.CollectionDefinition is null)
        .ThenBy(static collection => collection.DisplayName, StringComparer.Ordinal);
}
