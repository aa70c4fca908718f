using System.Globalization;

namespace Holdfast.Cli.Settings;

/// <summary>What <c>--id</c> says.</summary>
/// <param name="Value">The number.</param>
/// <param name="IsOfPod">Whether it ends the name of a pod, such as <c>holdfast-3</c>: pods all have the same settings, and differ in their names alone.</param>
internal readonly record struct NodeNumber(uint Value, bool IsOfPod)
{
    /// <summary>Reads a number, or a name that ends with a dash and one.</summary>
    public static bool TryParse(string text, out NodeNumber value)
    {
        int dash = text.LastIndexOf('-');
        bool isNumber = uint.TryParse(text.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out uint number);
        value = new NodeNumber(number, IsOfPod: dash > 0);
        return isNumber && dash != 0;
    }

    /// <summary>
    /// Whether a new node joins the cluster of <paramref name="peers"/>: so many pods form it, and those with higher numbers, which came when it was scaled up, don't.
    /// </summary>
    public bool Joins(int peers) => IsOfPod && peers > 0 && Value >= peers;
}
