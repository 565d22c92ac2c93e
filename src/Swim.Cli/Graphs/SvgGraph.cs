using System.Security;

namespace Swim.Cli.Graphs;

/// <summary>
/// Writes a graph of tasks as an SVG image without scripts or links. The output is pure ASCII, so that it survives any terminal encoding.
/// </summary>
internal static class SvgGraph
{
    private const string Ink = "#57606a";
    private const int TipLength = 8;

    public static void Write(TextWriter writer, Box root)
    {
        var picture = new Picture(root, new PictureRoom());
        var (width, height) = (picture.Size.Width, picture.Size.Height);
        writer.WriteLine($"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"
              font-family="monospace" font-size="12">
            <title>{Escaped(picture.Lines[0])}</title>
            <marker id="tip" markerWidth="8" markerHeight="8" refX="8" refY="4" orient="auto">
            <path d="M0 0L8 4L0 8" fill="{Ink}"/></marker>
            """);
        WriteBox(writer, picture, 0, 0, "#ffffff");
        writer.WriteLine("</svg>");
    }

    private static void WriteBox(TextWriter writer, Picture picture, int left, int top, string colour)
    {
        writer.WriteLine($"""<g transform="translate({left} {top})">""");
        writer.WriteLine($"""<rect width="{picture.Size.Width}" height="{picture.Size.Height}" rx="6" fill="{colour}" stroke="{Ink}"/>""");
        foreach (var (at, line) in picture.Lines.Index()) WriteLine(writer, at, line);
        foreach (var (from, to) in picture.Lanes.Links.Order()) WriteLink(writer, picture, from, to);
        foreach (var (inner, place) in picture.Inner.Zip(picture.Places)) WriteBox(writer, inner, place.X, place.Y, inner.Box.Colour);
        writer.WriteLine("</g>");
    }

    private static void WriteLine(TextWriter writer, int at, string line)
    {
        var (baseline, weight) = (2 * Picture.Margin + at * Picture.LineHeight, at == 0 ? " font-weight=\"bold\"" : "");
        writer.WriteLine($"""<text x="{Picture.Margin}" y="{baseline}"{weight}>{Escaped(line)}</text>""");
    }

    // The line runs straight down to the bottom of its layer, and curves only in the gap between layers.
    private static void WriteLink(TextWriter writer, Picture picture, int from, int to)
    {
        var (start, end) = (picture.Places[from], picture.Places[to]);
        var (x1, x2, middle) = (start.X + start.Width / 2, end.X + end.Width / 2, (start.Bottom + end.Y - TipLength) / 2);
        var down = $"M{x1} {start.Y + picture.SizeOf(from).Height}V{start.Bottom}";
        var across = $"C{x1} {middle} {x2} {middle} {x2} {end.Y - TipLength}V{end.Y}";
        var tip = to < picture.Inner.Count ? " marker-end=\"url(#tip)\"" : "";
        writer.WriteLine($"""<path d="{down}{across}" fill="none" stroke="{Ink}"{tip}/>""");
    }

    private static string Escaped(string text) =>
        string.Concat(SecurityElement.Escape(text).EnumerateRunes().Select(static rune => rune.IsAscii ? $"{rune}" : $"&#{rune.Value};"));
}
