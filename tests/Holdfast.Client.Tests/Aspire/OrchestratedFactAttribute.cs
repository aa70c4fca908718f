using System.Reflection;

namespace Holdfast.Aspire.Tests;

/// <summary>A test that lets Aspire start programs; skipped, with the reason, where its orchestrator isn't installed.</summary>
internal sealed class OrchestratedFactAttribute : FactAttribute
{
    public OrchestratedFactAttribute()
    {
        string? orchestrator = typeof(OrchestratedFactAttribute).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .FirstOrDefault(metadata => metadata.Key == "DcpCliPath")?.Value;
        if (!File.Exists(orchestrator))
        {
            Skip = "not possible here: Aspire's orchestrator";
        }
    }
}
