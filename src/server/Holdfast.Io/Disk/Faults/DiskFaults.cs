using System.Globalization;

namespace Holdfast.Disk.Faults;

/// <summary>What is wrong with a disk now.</summary>
internal sealed record DiskFaults
{
    private const string Words = "'slow N ms', 'hang', 'full' or 'volatile'";

    /// <summary>Nothing is.</summary>
    public static readonly DiskFaults None = new();

    /// <summary>How much longer each sync takes.</summary>
    public TimeSpan Slow { get; private init; }

    /// <summary>Whether nothing that touches the disk comes to an end.</summary>
    public bool Hangs { get; private init; }

    /// <summary>Whether there is no space for more.</summary>
    public bool IsFull { get; private init; }

    /// <summary>Whether what was not synced is lost when the process ends.</summary>
    public bool IsVolatile { get; private init; }

    /// <summary>Reads a fault a line.</summary>
    /// <exception cref="FormatException">A line is none.</exception>
    public static DiskFaults Parse(string text)
    {
        DiskFaults faults = None;
        foreach (string line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            faults = line.Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
            {
                ["slow", var number, "ms"] when int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int ms) => faults with { Slow = TimeSpan.FromMilliseconds(ms) },
                ["hang"] => faults with { Hangs = true },
                ["full"] => faults with { IsFull = true },
                ["volatile"] => faults with { IsVolatile = true },
                _ => throw new FormatException($"'{line}' is not {Words}"),
            };
        }

        return faults;
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        string[] all =
        [
            .. Slow > TimeSpan.Zero ? [string.Create(CultureInfo.InvariantCulture,
                $"delays each sync by {Slow.TotalMilliseconds} ms")] : Array.Empty<string>(),
            .. Hangs ? ["hangs"] : Array.Empty<string>(),
            .. IsFull ? ["is full"] : Array.Empty<string>(),
            .. IsVolatile ? ["loses unsynced data when the process exits"] : Array.Empty<string>(),
        ];
        return all.Length == 0 ? "works" : string.Join(", ", all);
    }
}
