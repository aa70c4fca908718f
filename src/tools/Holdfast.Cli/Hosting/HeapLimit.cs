using System.Globalization;
using System.Runtime.CompilerServices;

namespace Holdfast.Cli.Hosting;

/// <summary>
/// Applies a heap limit in the forms that .NET accepts but Native AOT ignores: a value with <c>0x</c>, or a name with <c>COMPlus_</c>.
/// It has no effect beside <c>DOTNET_GCTotalPhysicalMemory</c>, because the collector then never refreshes its limits.
/// </summary>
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
            string? text = Environment.GetEnvironmentVariable($"DOTNET_{setting}");
            text ??= Environment.GetEnvironmentVariable($"COMPlus_{setting}");
            string? digits = text is ['0', 'x' or 'X', .. string rest] ? rest : text;
            if (ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong limit))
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
            throw new UsageException($"the heap limit {setting} can't be applied: {refusal.Message}");
        }
    }
}
