using Swim.Cli.Live;
using Swim.Cli.Output;

namespace Swim.Cli.Backups;

/// <summary>
/// Shows the progress of a long operation on standard error. An interactive terminal gets a bar that is erased at the end, and a plain
/// terminal gets one line for every 10%. Nothing is shown if standard error is redirected.
/// </summary>
internal sealed class ProgressBar(Terminal terminal, string label) : IProgress<double>, IDisposable
{
    private const int Width = 30;

    private readonly FramePainter? _painter = terminal.ErrorScreen is { IsPlain: false } screen ? new(terminal.Error, screen.Size) : null;
    private readonly long _startedAt = terminal.Clock.GetTimestamp();
    private long _lastPaintedAt;
    private int _reportedTenths;

    /// <summary>Reports the progress as a fraction from 0 to 1.</summary>
    public void Report(double value)
    {
        if (terminal.ErrorScreen is not { } screen) return;
        var fraction = Math.Clamp(value, 0, 1);
        if (_painter is null) WriteTenth((int)(10 * fraction));
        else if (terminal.Clock.GetElapsedTime(_lastPaintedAt) >= LiveView.Interval) Paint(_painter, Glyphs.Of(screen), fraction);
    }

    public void Dispose() => _painter?.Erase();

    private void WriteTenth(int tenths)
    {
        if (tenths > _reportedTenths) terminal.Error.WriteLine($"swim: {label}: {10 * tenths}%");
        _reportedTenths = Math.Max(_reportedTenths, tenths);
    }

    private void Paint(FramePainter painter, Glyphs glyphs, double fraction)
    {
        _lastPaintedAt = terminal.Clock.GetTimestamp();
        var (filled, time) = ((int)(Width * fraction), Elapsed.Text((long)terminal.Clock.GetElapsedTime(_startedAt).TotalMilliseconds));
        var line = new StyledLine().Add($"{label}  ", Tint.Busy)
            .Add(new string(glyphs.Full, filled), Tint.Good)
            .Add(new string(glyphs.Empty, Width - filled), Tint.Dim)
            .Add($"  {(int)(100 * fraction)}%  {time}", Tint.Dim);
        painter.Paint([line]);
    }
}
