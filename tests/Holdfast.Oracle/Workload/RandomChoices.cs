namespace Holdfast.Oracle.Workload;

internal static class RandomChoices
{
    public static T Pick<T>(this Random random, T[] items) => items[random.Next(items.Length)];

    public static bool Chance(this Random random, double probability) => random.NextDouble() < probability;
}
