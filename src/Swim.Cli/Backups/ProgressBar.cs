using Swim.Cli.Live;
using Swim.Cli.Output;

namespace Swim.Cli.Backups;

/// <summary>
/// Shows the progress of a long operation on standard error. An interactive terminal gets a bar that is erased at the end, and a plain
/// terminal gets one line for every 10%. Nothing is shown if standard error is redirected.
/// </summary>
internal sealed class ProgressBar(Terminal terminal, string doing) : IProgress<double>, IDisposable
{
    private const int Width = 30;

    private readonly FramePainter? _painter = terminal.ErrorScreen is { IsPlain: false } screen ? new(terminal.Error, screen.Size) : null;
    private readonly long _begun = terminal.Clock.GetTimestamp();
    private long _painted;
    private int _tenths;

    /// <summary>Reports the progress as a fraction from 0 to 1.</summary>
    public void Report(double value)
    {
        if (terminal.ErrorScreen is not { } screen) return;
        var share = Math.Clamp(value, 0, 1);
        if (_painter is null) WriteTenth((int)(10 * share));
        else if (terminal.Clock.GetElapsedTime(_painted) >= LiveView.Interval) Paint(_painter, Glyphs.Of(screen), share);
    }

    public void Dispose() => _painter?.Erase();

    private void WriteTenth(int tenths)
    {
        if (tenths > _tenths) terminal.Error.WriteLine($"swim: {doing}: {10 * tenths}%");
        _tenths = Math.Max(_tenths, tenths);
    }

    private void Paint(FramePainter painter, Glyphs glyphs, double share)
    {
        _painted = terminal.Clock.GetTimestamp();
        var (full, time) = ((int)(Width * share), Elapsed.Text((long)terminal.Clock.GetElapsedTime(_begun).TotalMilliseconds));
        var line = new StyledLine().Add($"{doing}  ", Tint.Busy)
            .Add(new string(glyphs.Full, full), Tint.Good)
            .Add(new string(glyphs.Empty, Width - full), Tint.Dim)
            .Add($"  {(int)(100 * share)}%  {time}", Tint.Dim);
        painter.Paint([line]);
    }
}
