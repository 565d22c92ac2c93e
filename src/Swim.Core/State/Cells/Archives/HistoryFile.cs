using System.Collections;
using System.Globalization;

namespace Swim.Core.State;

/// <summary>
/// The in-memory state of one history file, which is an immutable file of archive entries (archived workflow trees). It tracks which
/// entries are live, meaning that a bucket's index still refers to them. Other threads can safely use the file's number, name and table.
/// </summary>
/// <param name="number">The number in the file's name. It is less than <see cref="IndexEntry.NumbersMax"/>.</param>
/// <param name="table">The table of contents, or null if the file is missing or its table can't be read.</param>
internal sealed class HistoryFile(int number, HistoryTable? table)
{
    private const string Prefix = "history-";

    private BitArray _liveEntries = new(table?.EntryCount ?? 0);

    // True while a snapshot refers to `_liveEntries`, which must then be copied before the next change.
    private bool _isShared;

    public int Number => number;

    public string Name => NameOf(number);

    public HistoryTable? Table => table;

    /// <summary>True if the entries are dormant runs. A file never mixes those with finished workflows.</summary>
    public bool IsDormant => table?.Tickets is not null;

    /// <summary>The number of live entries.</summary>
    public int LiveCount { get; private set; }

    /// <summary>True while the entries of a new file are still being added to the indexes.</summary>
    public bool IsBeingIndexed { get; set; }

    /// <summary>True once any part of the file couldn't be read.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>True if the file has no live entries, so it can be deleted after the next checkpoint.</summary>
    public bool IsDead => LiveCount == 0 && !IsBeingIndexed;

    public static string NameOf(int number) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number:x5}");

    /// <summary>Parses the name of a history file. Returns null for the name of any other file.</summary>
    public static int? NumberOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(Prefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number)
        && number is >= 0 and < IndexEntry.NumbersMax && name == NameOf(number)
            ? number
            : null;

    public bool IsAlive(int ordinal) => ordinal < _liveEntries.Length && _liveEntries[ordinal];

    public void SetAlive(int ordinal, bool isAlive)
    {
        if (IsAlive(ordinal) == isAlive) return;
        if (_isShared) _liveEntries = new BitArray(_liveEntries);
        _isShared = false;
        if (ordinal >= _liveEntries.Length) _liveEntries.Length = 2 * (ordinal + 1);
        _liveEntries[ordinal] = isAlive;
        LiveCount += isAlive ? 1 : -1;
    }

    /// <summary>Returns a snapshot of the live entries that another thread can read.</summary>
    public FileSnapshot Snapshot()
    {
        _isShared = true;
        return new FileSnapshot(this, _liveEntries) { WasDamaged = IsDamaged };
    }
}

/// <summary>A history file, with a bit for each of its entries that tells whether the entry was live when the snapshot was taken.</summary>
internal readonly record struct FileSnapshot(HistoryFile File, BitArray LiveEntries)
{
    /// <summary>The value of <see cref="HistoryFile.IsDamaged"/> at that time.</summary>
    public bool WasDamaged { get; init; }
}
