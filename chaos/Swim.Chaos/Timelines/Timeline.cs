using static System.FormattableString;

namespace Swim.Chaos;

/// <summary>A run over time: its faults as shaded bands, above the latencies, below what the nodes noticed of each node.</summary>
internal sealed class Timeline
{
    private const int Width = 960, Left = 64, Right = Width - 20, BandTop = 40, PlotTop = 84, PlotBottom = 344, LanesTop = 384;
    private const int LaneHeight = 26, Decades = 5, DotsMax = 3_000, LetterWidth = 7, AxisMarksMax = 12;
    private const string Grid = "#d0d0d0", Band = "#fbe9d0";
    private const string Blue = "#0072b2", Green = "#009e73", Red = "#d01c1c", Orange = "#e69f00", Purple = "#a04fb0", Grey = "#707070";

    private static readonly int[] AxisSeconds = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_800, 3_600, 36_000];

    private static readonly (string Label, string Colour, string[] Events)[] Marks =
    [
        ("suspected", Orange, ["Suspected"]),
        ("dead", Red, ["Died"]),
        ("alive again", Green, ["Refuted", "Joined"]),
        ("stalled, or hard to reach", Grey, ["LoopLate", "UdpBroken", "HearsNobody"]),
        ("wrong clock or ID", Purple, ["ClockJumped", "ClockOff", "StampRefused", "Conflict"]),
    ];

    private readonly IReadOnlyList<Operation> _calls;
    private readonly List<string> _nodes;
    private readonly long _from, _to;
    private readonly Svg _svg;

    private Timeline(IReadOnlyList<Operation> calls, IEnumerable<string> nodes)
    {
        _calls = calls;
        _nodes = [.. nodes];
        _from = calls.Min(static call => call.StartedUnixMs);
        _to = calls.Max(static call => call.StartedUnixMs) + 1_000;
        _svg = new Svg(Width, LanesBottom + 44);
    }

    private int LanesBottom => LanesTop + (LaneHeight * _nodes.Count);

    /// <summary>The picture, as SVG. It covers the time of the calls, of which there must be some.</summary>
    public static string Draw(
        string title, string[] nodes, IReadOnlyList<Operation> calls, string sink, IReadOnlyList<Fault> faults, IReadOnlyList<Sighting> sightings)
    {
        var timeline = new Timeline(calls, nodes);
        timeline._svg.Text(Left, 24, title, size: 16);
        foreach (var fault in faults) timeline.DrawFault(fault);
        timeline.DrawTimeAxis();
        timeline.DrawLatencies(sink);
        timeline.DrawSightings(sightings);
        return timeline._svg.ToString();
    }

    // Logarithmic, from 1 ms to 100 s.
    private static double Y(double ms) => PlotBottom - ((PlotBottom - PlotTop) * Math.Min(Decades, Math.Log10(Math.Max(1, ms))) / Decades);

    // Of a long run only every so many, or no viewer opens the picture.
    private static IEnumerable<T> Thinned<T>(List<T> all) => all.Where((_, index) => index % (1 + (all.Count / DotsMax)) == 0);

    private double X(long unixMs) => Left + ((double)(Right - Left) * (Math.Clamp(unixMs, _from, _to) - _from) / (_to - _from));

    private void DrawFault(Fault fault)
    {
        var (from, to) = (X(fault.FromUnixMs), X(fault.ToUnixMs));
        _svg.Box(from, BandTop, Math.Max(1, to - from), LanesBottom - BandTop, Band);
        _svg.Line(from, BandTop, from, LanesBottom, Orange);
        if (to - from >= LetterWidth * fault.What.Length) _svg.Text(from + 4, BandTop + 14, fault.What);
    }

    private void DrawTimeAxis()
    {
        var step = AxisSeconds.First(seconds => (_to - _from) / 1_000 / seconds <= AxisMarksMax);
        for (var second = 0L; _from + (1_000 * second) <= _to; second += step)
        {
            var x = X(_from + (1_000 * second));
            _svg.Line(x, PlotTop, x, PlotBottom, Grid);
            _svg.Line(x, LanesTop, x, LanesBottom + 4, Grid);
            _svg.Text(x, LanesBottom + 18, Invariant($"{second} s"), "middle");
        }
    }

    private void DrawLatencies(string sink)
    {
        for (var decade = 0; decade <= Decades; decade++)
        {
            var ms = Math.Pow(10, decade);
            _svg.Line(Left, Y(ms), Right, Y(ms), Grid);
            _svg.Text(Left - 6, Y(ms) + 4, ms < 1_000 ? Invariant($"{ms} ms") : Invariant($"{ms / 1_000} s"), "end");
        }

        foreach (var call in Thinned([.. _calls])) _svg.Dot(X(call.StartedUnixMs), Y(call.ElapsedMs), 2, call.WorkflowId is null ? Red : Blue);
        foreach (var call in Thinned([.. _calls.OrderBy(static call => call.StartedUnixMs).DistinctBy(static call => call.Tag)]))
        {
            var taken = Kind.EffectsOf(sink, call.Tag).Max(Sink.TakenAt);
            if (taken is { } at) _svg.Dot(X(call.StartedUnixMs), Y(at - call.StartedUnixMs), 2, Green);
        }

        DrawLegend(PlotTop - 10, "From a submission to its", [("acknowledgement", Blue), ("failure", Red), ("last effect", Green)]);
    }

    // Within a node's lane each observer has a height of its own, so that their marks do not hide each other.
    private void DrawSightings(IReadOnlyList<Sighting> sightings)
    {
        foreach (var (lane, node) in _nodes.Index())
        {
            _svg.Line(Left, LanesTop + (lane * LaneHeight), Right, LanesTop + (lane * LaneHeight), Grid);
            _svg.Text(Left - 6, LanesTop + (lane * LaneHeight) + 17, node, "end");
        }

        _svg.Line(Left, LanesBottom, Right, LanesBottom, Grid);
        var observers = sightings.Select(static one => one.Observer).Distinct().Order(StringComparer.Ordinal).ToList();
        foreach (var one in sightings.Where(one => one.UnixMs >= _from && one.UnixMs <= _to && _nodes.Contains(one.Subject)))
        {
            if (Array.Find(Marks, mark => mark.Events.Contains(one.What)).Colour is not { } colour) continue;
            var lane = _nodes.IndexOf(one.Subject) + ((observers.IndexOf(one.Observer) + 1.0) / (observers.Count + 1));
            _svg.Dot(X(one.UnixMs), LanesTop + (lane * LaneHeight), 2.5, colour);
        }

        DrawLegend(LanesTop - 10, "Noticed as", Marks.Select(static mark => (mark.Label, mark.Colour)));
    }

    private void DrawLegend(int y, string heading, IEnumerable<(string Label, string Colour)> entries)
    {
        _svg.Text(Left, y, heading);
        var x = Left + (LetterWidth * heading.Length) + 10;
        foreach (var (label, colour) in entries)
        {
            _svg.Dot(x, y - 4, 4, colour);
            _svg.Text(x + 8, y, label);
            x += (LetterWidth * label.Length) + 28;
        }
    }
}
