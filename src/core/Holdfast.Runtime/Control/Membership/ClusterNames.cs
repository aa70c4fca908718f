using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>What people call a cluster. It stands beside what the cluster says of itself, so it is short and nothing but text.</summary>
internal static class ClusterNames
{
    private const int MostOfName = 64;
    private const int MostOfLabel = 32;

    /// <summary>What follows from a wish to name it.</summary>
    public static WishResult Apply(PlacementChange change, ClusterMap next)
    {
        (string name, string label) = (change.Name ?? next.Name, change.Label ?? next.Label);
        if (!IsPlain(name, MostOfName))
        {
            return WishResult.Refused(FaultCode.BadRequest,
                $"the cluster name must have at most {MostOfName} printable characters, with no leading or trailing spaces");
        }

        if (!IsPlain(label, MostOfLabel))
        {
            return WishResult.Refused(FaultCode.BadRequest,
                $"the cluster label must have at most {MostOfLabel} printable characters, with no leading or trailing spaces");
        }

        if ((name, label) == (next.Name, next.Label))
        {
            return WishResult.Done;
        }

        (next.Name, next.Label) = (name, label);
        return WishResult.Record(next);
    }

    private static bool IsPlain(string text, int most) => text.Length <= most && text.Trim() == text && text.EnumerateRunes().All(static rune => Rune.GetUnicodeCategory(rune)
        is not (UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
            or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned));
}
