using System.Globalization;

namespace Swim.Core.State;

/// <summary>
/// Thrown when the log contains bytes that no crash can explain, because data that was durable has changed or is missing. Recovery hasn't
/// deleted or modified anything.
/// </summary>
internal sealed class CorruptLogException(string file, long offset, string what)
    : Exception(
        string.Create(CultureInfo.InvariantCulture, $"The cell log is corrupt: {what}, in {file} at offset {offset}. Nothing was changed."))
{
    /// <summary>True if <see cref="CellLogOptions.AcceptsDamage"/> would have opened the log without the unreadable data.</summary>
    public bool CanGoOn { get; init; }

    /// <summary>A description of the problem, without its location.</summary>
    public string What { get; } = what;

    /// <summary>The file in which the problem was found.</summary>
    public string File { get; } = file;

    /// <summary>The byte offset of the first invalid record or header.</summary>
    public long Offset { get; } = offset;
}

/// <summary>Thrown when a log file was written by another version of Swim, in a format that this version doesn't support.</summary>
internal sealed class LogFormatException(string file, uint found, uint supported)
    : Exception(string.Create(CultureInfo.InvariantCulture,
        $"{file} has format version {found}, and this release of Swim supports version {supported}. "
        + $"{(found > supported ? "A newer release has written it, so upgrade Swim" : "Use the release that wrote it")}."))
{
    /// <summary>The file that has the unsupported format.</summary>
    public string File { get; } = file;

    /// <summary>The file's format version.</summary>
    public uint Found { get; } = found;
}
