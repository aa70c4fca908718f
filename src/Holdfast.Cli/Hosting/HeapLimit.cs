using System.Globalization;
using System.Runtime.CompilerServices;

namespace Holdfast.Cli.Hosting;

/// <summary>Applies a heap limit that is written with <c>0x</c>. .NET accepts that prefix, but Native AOT ignores such a value.</summary>
internal static class HeapLimit
{
    private static readonly string[] Settings = ["GCHeapHardLimit", "GCHeapHardLimitPercent"];

    /// <exception cref="UsageException">The runtime refuses the limit.</exception>
    public static void Apply()
    {
        if (RuntimeFeature.IsDynamicCodeSupported)
        {
            return;
        }

        foreach (string setting in Settings)
        {
            if (Environment.GetEnvironmentVariable($"DOTNET_{setting}") is ['0', 'x' or 'X', .. string digits]
                && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong limit))
            {
                Set(setting, limit);
            }
        }
    }

    private static void Set(string setting, ulong limit)
    {
        AppContext.SetData(setting, limit);
        try
        {
            GC.RefreshMemoryLimit();
        }
        catch (InvalidOperationException refusal)
        {
            throw new UsageException($"DOTNET_{setting} can't be applied: {refusal.Message}");
        }
    }
}
