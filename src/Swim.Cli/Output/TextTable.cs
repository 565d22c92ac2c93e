using System.Text;

namespace Swim.Cli.Output;

/// <summary>A plain-text table in which each column is as wide as its widest cell.</summary>
public sealed class TextTable
{
    private readonly List<string[]> _rows = [];

    /// <summary>Creates a table with a header row.</summary>
    public TextTable(params string[] headings) => _rows.Add(headings);

    /// <summary>Adds a row, which must have as many cells as the header. Control characters are replaced.</summary>
    public void Add(params string[] cells) => _rows.Add([.. cells.Select(cell => Printable.Line(cell))]);

    /// <summary>Writes all rows, without trailing spaces.</summary>
    public void WriteTo(TextWriter writer)
    {
        var widths = Enumerable.Range(0, _rows[0].Length).Select(column => _rows.Max(row => row[column].Length)).ToArray();
        foreach (var row in _rows)
        {
            var line = new StringBuilder();
            for (var column = 0; column < row.Length; column++) line.Append(row[column].PadRight(widths[column] + 2));
            writer.WriteLine(line.ToString().TrimEnd());
        }
    }
}
