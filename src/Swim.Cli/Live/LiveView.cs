using Swim.Cli.Output;
using Swim.V1;

namespace Swim.Cli.Live;

/// <summary>
/// The live display of a workflow in <c>swim run</c> and <c>swim watch</c>. It is redrawn when the workflow changes, and on a timer for the
/// spinner and the elapsed times. This class is thread-safe.
/// </summary>
public sealed class LiveView
{
    /// <summary>The time between frames if nothing changes, which is also the longest that a change waits to be drawn.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    // Faster redraws wouldn't be noticeable. An update that arrives sooner is drawn with the next frame.
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(30);

    private readonly Lock _lock = new();
    private readonly Terminal _terminal;
    private readonly Screen _screen;
    private readonly Func<string, string> _nameOf;
    private readonly FramePainter _painter;
    private readonly string _shortId;
    private readonly long _startedAtMs;
    private Workflow? _workflow;
    private long _lastPaintedAt;

    /// <summary>Creates a view, without drawing anything yet.</summary>
    /// <param name="terminal">The terminal on whose standard output the view is drawn.</param>
    /// <param name="screen">The capabilities of that terminal.</param>
    /// <param name="workflowId">The ID to show until the workflow's first state arrives.</param>
    /// <param name="nameOf">Returns a node's name for its ID.</param>
    public LiveView(Terminal terminal, Screen screen, string workflowId, Func<string, string> nameOf)
    {
        (_terminal, _screen, _nameOf) = (terminal, screen, nameOf);
        _painter = new FramePainter(terminal.Out, screen.Size);
        _shortId = ShortId.OfWorkflow(workflowId);
        _startedAtMs = Now;
    }

    private long Now => _terminal.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Records the workflow's new state, and draws it unless a frame was drawn very recently.</summary>
    public void Show(Workflow workflow)
    {
        lock (_lock)
        {
            _workflow = workflow;
            if (_lastPaintedAt == 0 || _terminal.Clock.GetElapsedTime(_lastPaintedAt) >= IntervalMin) Draw();
        }
    }

    /// <summary>Redraws the latest state.</summary>
    public void Tick()
    {
        lock (_lock) Draw();
    }

    /// <summary>Erases the "waiting" line if no state ever arrived. A frame that shows the workflow stays on the screen.</summary>
    public void Stop()
    {
        lock (_lock)
        {
            if (_workflow is null) _painter.Erase();
        }
    }

    /// <summary>Replaces the last frame with the complete task tree of the finished workflow, as permanent output.</summary>
    public void Finish(Workflow workflow)
    {
        lock (_lock)
        {
            _painter.Erase();
            var columns = _screen.Size().Columns - 1;
            var screen = EscapingWriter.Unwrap(_terminal.Out);
            foreach (var line in WorkflowFrame.RenderFinal(workflow, CreateContext()))
                screen.WriteLine(line.ToText(columns, useColor: true));
        }
    }

    private void Draw()
    {
        _lastPaintedAt = _terminal.Clock.GetTimestamp();
        _painter.Paint(_workflow is { } workflow ? WorkflowFrame.Render(workflow, CreateContext()) : [WaitingLine()]);
    }

    private StyledLine WaitingLine() => new StyledLine()
        .Add($"{Glyphs.Of(_screen).SpinnerAt(Now)} ", Tint.Busy)
        .Add($"Waiting for the state of {_shortId}  {Elapsed.Text(Now - _startedAtMs)}", Tint.Dim);

    private FrameContext CreateContext() => new(_screen.Size(), Glyphs.Of(_screen), Now, _nameOf);
}
