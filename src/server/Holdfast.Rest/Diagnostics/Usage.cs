using Holdfast.Api;

namespace Holdfast.Rest.Diagnostics;

/// <summary>The weighted sums of a group of sampled keys. <paramref name="Types"/> has one bit for each <see cref="KeyType"/>.</summary>
internal readonly record struct Usage(
    double Keys, double Bytes, double Variance, double KeysWithoutTtl, double BytesWithoutTtl, int Types, long MeasuredKeys)
{
    private const double Z95 = 1.96;

    /// <summary>Whether enough keys were measured for an estimate.</summary>
    public bool IsWellSampled => MeasuredKeys >= UsageBody.MinMeasuredKeys;

    /// <summary>The names of the keys' types.</summary>
    public string[] TypeNames
    {
        get
        {
            int types = Types;
            return [.. Enum.GetValues<KeyType>().Where(type => (types & (1 << (int)type)) != 0).Select(static type => type.Name())];
        }
    }

    /// <summary>One key's share of the totals. The variance is the Horvitz-Thompson estimate for independently sampled keys.</summary>
    public static Usage Of(in SampledKey key, long bytes)
    {
        double weight = key.Weight;
        double withoutTtl = key.TimeToLiveMs == 0 ? weight : 0;
        double variance = Math.Max(0, weight * (weight - 1)) * bytes * bytes;
        return new Usage(weight, weight * bytes, variance, withoutTtl, withoutTtl * bytes, 1 << (int)key.Type, MeasuredKeys: 1);
    }

    /// <summary>The sums of both groups.</summary>
    public Usage Plus(in Usage other) => new(
        Keys + other.Keys, Bytes + other.Bytes, Variance + other.Variance,
        KeysWithoutTtl + other.KeysWithoutTtl, BytesWithoutTtl + other.BytesWithoutTtl, Types | other.Types,
        MeasuredKeys + other.MeasuredKeys);

    /// <summary>The figures for a report, multiplied by <paramref name="scale"/>.</summary>
    public UsageBody Describe(double scale, bool hasMargin)
    {
        long Scaled(double value) => (long)Math.Round(value * scale);
        long? margin = hasMargin ? Scaled(Z95 * Math.Sqrt(Variance)) : null;
        return new UsageBody(Scaled(Keys), Scaled(Bytes), margin, Scaled(KeysWithoutTtl), Scaled(BytesWithoutTtl), MeasuredKeys);
    }
}
