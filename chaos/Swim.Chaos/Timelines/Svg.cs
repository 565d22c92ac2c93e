using System.Security;
using System.Text;

namespace Swim.Chaos;

/// <summary>A picture on white, in SVG.</summary>
internal sealed class Svg(int width, int height)
{
    private readonly StringBuilder _shapes = new();

    public void Box(double x, double y, double boxWidth, double boxHeight, string colour) =>
        Add($"""<rect x="{x:0.#}" y="{y:0.#}" width="{boxWidth:0.#}" height="{boxHeight:0.#}" fill="{colour}"/>""");

    public void Line(double x1, double y1, double x2, double y2, string colour) =>
        Add($"""<line x1="{x1:0.#}" y1="{y1:0.#}" x2="{x2:0.#}" y2="{y2:0.#}" stroke="{colour}"/>""");

    public void Dot(double x, double y, double radius, string colour) =>
        Add($"""<circle cx="{x:0.#}" cy="{y:0.#}" r="{radius:0.#}" fill="{colour}"/>""");

    /// <summary><paramref name="anchor"/> says what of the text is at <paramref name="x"/>: its start, middle or end.</summary>
    public void Text(double x, double y, string text, string anchor = "start", int size = 12) =>
        Add($"""<text x="{x:0.#}" y="{y:0.#}" text-anchor="{anchor}" font-size="{size}">{SecurityElement.Escape(text)}</text>""");

    public override string ToString() => FormattableString.Invariant($"""
        <svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" font-family="sans-serif">
        <rect width="{width}" height="{height}" fill="white"/>
        {_shapes}</svg>

        """);

    private void Add(FormattableString shape) => _shapes.Append(FormattableString.Invariant(shape)).Append('\n');
}
