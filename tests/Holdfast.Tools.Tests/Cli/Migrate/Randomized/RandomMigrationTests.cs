using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Migrate.Randomized;

// A class for each server, so that they run side by side.
[Trait("Tier", "Extended")]
public sealed class RandomMigrationFromRedis7Tests
{
    [SourceTheory(SourceKind.Redis7)]
    [MemberData(nameof(RandomMigration.Cases), MemberType = typeof(RandomMigration))]
    public Task The_cluster_ends_up_with_the_same_data(string from, ulong seed) => RandomMigration.RunAsync(SourceKind.Redis7, from, seed);
}

[Trait("Tier", "Extended")]
public sealed class RandomMigrationFromRedis8Tests
{
    [SourceTheory(SourceKind.Redis8)]
    [MemberData(nameof(RandomMigration.Cases), MemberType = typeof(RandomMigration))]
    public Task The_cluster_ends_up_with_the_same_data(string from, ulong seed) => RandomMigration.RunAsync(SourceKind.Redis8, from, seed);
}

[Trait("Tier", "Extended")]
public sealed class RandomMigrationFromValkey9Tests
{
    [SourceTheory(SourceKind.Valkey9)]
    [MemberData(nameof(RandomMigration.Cases), MemberType = typeof(RandomMigration))]
    public Task The_cluster_ends_up_with_the_same_data(string from, ulong seed) => RandomMigration.RunAsync(SourceKind.Valkey9, from, seed);
}
