using System.Security.Cryptography.X509Certificates;

namespace Holdfast.Access;

/// <summary>The names that a client certificate gives its owner.</summary>
public static class CertificateNames
{
    private const string CommonName = "2.5.4.3";

    /// <summary>The URI of its subject's alternative names first, as SPIFFE has it, then the common name; empty when it has neither, or there is none.</summary>
    public static IReadOnlyList<string> Of(X509Certificate2? certificate)
    {
        if (certificate is null)
        {
            return [];
        }

        string uri = certificate.GetNameInfo(X509NameType.UrlName, forIssuer: false);
        IEnumerable<string> common = certificate.SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(static name => !name.HasMultipleElements && name.GetSingleElementType().Value == CommonName)
            .Select(static name => name.GetSingleElementValue() ?? "");
        return [.. common.Prepend(uri).Where(static name => name.Length > 0)];
    }
}
