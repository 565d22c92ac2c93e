using System.Collections;
using System.Globalization;

namespace Swim.Core.Cells.Packs;

/// <summary>
/// One history file, and which of its packs are alive. The file never changes. Other threads may use its number, name and table.
/// </summary>
/// <param name="number">Below <see cref="IndexEntry.NumbersMax"/>.</param>
/// <param name="table">Null where the file is missing, or its table cannot be read.</param>
internal sealed class HistoryFile(int number, HistoryTable? table)
{
    private const string Prefix = "history-";

    private BitArray _alive = new(table?.Packs ?? 0);
    private bool _isShared;

    public int Number => number;

    public string Name => NameOf(number);

    public HistoryTable? Table => table;

    public int AliveCount { get; private set; }

    /// <summary>True until all its packs were offered to the index.</summary>
    public bool IsFilling { get; set; }

    /// <summary>True once a part of it could not be read.</summary>
    public bool IsDamaged { get; set; }

    public bool IsDead => AliveCount == 0 && !IsFilling;

    public static string NameOf(int number) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{number:x5}");

    /// <summary>Null for the name of any other file.</summary>
    public static int? NumberOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal)
        && int.TryParse(name.AsSpan(Prefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number)
        && number is >= 0 and < IndexEntry.NumbersMax && name == NameOf(number)
            ? number
            : null;

    public bool IsAlive(int ordinal) => ordinal < _alive.Length && _alive[ordinal];

    public void SetAlive(int ordinal, bool isAlive)
    {
        if (IsAlive(ordinal) == isAlive) return;
        if (_isShared) _alive = new BitArray(_alive);
        _isShared = false;
        if (ordinal >= _alive.Length) _alive.Length = 2 * (ordinal + 1);
        _alive[ordinal] = isAlive;
        AliveCount += isAlive ? 1 : -1;
    }

    /// <summary>The file as it is now, for another thread.</summary>
    public FileSnapshot Snapshot()
    {
        _isShared = true;
        return new FileSnapshot(this, _alive);
    }
}

/// <summary>A file, and which of its packs were alive at one moment, by ordinal.</summary>
internal readonly record struct FileSnapshot(HistoryFile File, BitArray Alive);
