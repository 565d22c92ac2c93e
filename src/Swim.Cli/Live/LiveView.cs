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

    private readonly Lock _drawing = new();
    private readonly Terminal _terminal;
    private readonly Screen _screen;
    private readonly Func<string, string> _nameOf;
    private readonly FramePainter _painter;
    private readonly string _waitingFor;
    private readonly long _began;
    private Workflow? _workflow;
    private long _painted;

    /// <summary>Creates a view, without drawing anything yet.</summary>
    /// <param name="terminal">The terminal on whose standard output the view is drawn.</param>
    /// <param name="screen">The capabilities of that terminal.</param>
    /// <param name="workflowId">The ID to show until the workflow's first state arrives.</param>
    /// <param name="nameOf">Returns a node's name for its ID.</param>
    public LiveView(Terminal terminal, Screen screen, string workflowId, Func<string, string> nameOf)
    {
        (_terminal, _screen, _nameOf) = (terminal, screen, nameOf);
        _painter = new FramePainter(terminal.Out, screen.Size);
        _waitingFor = ShortId.OfWorkflow(workflowId);
        _began = Now;
    }

    private long Now => _terminal.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Records the workflow's new state, and draws it unless a frame was drawn very recently.</summary>
    public void Show(Workflow workflow)
    {
        lock (_drawing)
        {
            _workflow = workflow;
            if (_painted == 0 || _terminal.Clock.GetElapsedTime(_painted) >= IntervalMin) Draw();
        }
    }

    /// <summary>Redraws the latest state.</summary>
    public void Tick()
    {
        lock (_drawing) Draw();
    }

    /// <summary>Erases the "waiting" line if no state ever arrived. A frame that shows the workflow stays on the screen.</summary>
    public void Leave()
    {
        lock (_drawing)
        {
            if (_workflow is null) _painter.Erase();
        }
    }

    /// <summary>Replaces the last frame with the complete task tree of the finished workflow, as permanent output.</summary>
    public void Finish(Workflow workflow)
    {
        lock (_drawing)
        {
            _painter.Erase();
            var columns = _screen.Size().Columns - 1;
            var screen = GuardedWriter.Unguarded(_terminal.Out);
            foreach (var line in WorkflowFrame.RenderEnd(workflow, Setting())) screen.WriteLine(line.ToText(columns, hasColour: true));
        }
    }

    private void Draw()
    {
        _painted = _terminal.Clock.GetTimestamp();
        _painter.Paint(_workflow is { } known ? WorkflowFrame.Render(known, Setting()) : [Waiting()]);
    }

    private StyledLine Waiting() => new StyledLine()
        .Add($"{Glyphs.Of(_screen).SpinnerAt(Now)} ", Tint.Busy)
        .Add($"Waiting for the state of {_waitingFor}  {Elapsed.Text(Now - _began)}", Tint.Dim);

    private FrameSetting Setting() => new(_screen.Size(), Glyphs.Of(_screen), Now, _nameOf);
}
