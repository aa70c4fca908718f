namespace Holdfast.Api;

/// <summary>The arguments that a <see cref="Function"/> takes.</summary>
/// <param name="Keys">The minimum number of keys.</param>
/// <param name="Arguments">The minimum number of other arguments, not counting a seed.</param>
/// <param name="Variadic">Whether it accepts more keys or arguments than the minimum.</param>
/// <param name="Seeded">Whether a random seed (u64) follows the keys, so that all replicas draw the same numbers.</param>
/// <param name="StartsWithKey">Whether a key directly follows the name in the Redis command.</param>
public readonly record struct FunctionSignature(int Keys, int Arguments, bool Variadic, bool Seeded, bool StartsWithKey);
