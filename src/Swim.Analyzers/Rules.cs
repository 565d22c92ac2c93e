using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Swim.Analyzers;

/// <summary>
/// The analyzer's diagnostics, which docs/reference/analyzer.md documents. Each message takes two arguments: what was found, and the
/// remedy.
/// </summary>
internal static class Rules
{
    public static readonly DiagnosticDescriptor Clock =
        Create("SWIM001", "Workflow code reads a clock", "gives another time when the workflow is replayed");

    public static readonly DiagnosticDescriptor NewId =
        Create("SWIM002", "Workflow code makes a random ID", "gives another ID when the workflow is replayed");

    public static readonly DiagnosticDescriptor Random =
        Create("SWIM003", "Workflow code uses random values", "gives other values when the workflow is replayed");

    public static readonly DiagnosticDescriptor Timer =
        Create("SWIM004", "Workflow code uses a real timer", "uses a timer that a workflow cannot replay");

    public static readonly DiagnosticDescriptor OtherThread =
        Create("SWIM005", "Workflow code uses another thread", "moves workflow code to another thread, which blocks the run");

    public static readonly DiagnosticDescriptor ConfigureAwait =
        Create("SWIM006", "An await leaves the workflow's scheduler", "leaves the workflow's scheduler here, which blocks the run");

    public static readonly DiagnosticDescriptor Blocking =
        Create("SWIM007", "Workflow code blocks its thread", "blocks the workflow's only thread, so no step can end");

    public static readonly DiagnosticDescriptor AsyncVoid =
        Create("SWIM008", "Workflow code is async void", "is 'async void', which blocks the run");

    public static readonly DiagnosticDescriptor InputOutput =
        Create("SWIM009", "Workflow code does I/O", "reaches outside of the workflow, and would do so again in each replay");

    public static readonly DiagnosticDescriptor AbandonedWait = Create(
        "SWIM010", "A wait for an event is abandoned", "is left open, so it swallows a signal, or a second wait blocks the run",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor PoolCompletion = Create(
        "SWIM011", "A task completes on the thread pool", "continues on the thread pool here, which a workflow cannot replay",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor UnawaitedStep = Create(
        "SWIM012", "A step is never awaited", "is never awaited, so it may not run and its failure is ignored", DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor SkippedCleanup = Create(
        "SWIM013", "Cleanup is skipped after a cancellation", "throws instead of running once the run is cancelled or has timed out",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor InvalidStep =
        Create("SWIM014", "A step is invalid", "is not supported, and blocks the run", DiagnosticSeverity.Info);

    public static readonly DiagnosticDescriptor StaleRace = Create(
        "SWIM015", "A race may pick the later step", "may pick the later step, because one can finish while the method is busy",
        DiagnosticSeverity.Warning);

    // A warning would break existing builds that treat warnings as errors.
    public static readonly DiagnosticDescriptor MissingAttribute = Create(
        "SWIM016", "A handler has no [SwimTask] attribute", "is not a handler, so this call fails at run time", DiagnosticSeverity.Info);

    public static readonly DiagnosticDescriptor WaitInHandler = Create(
        "SWIM017", "A signal handler waits for a condition", "is called in a signal handler, which blocks the run",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor ConditionWithEffect = Create(
        "SWIM018", "A condition has a side effect", "is called in a condition, so it runs each time that Swim evaluates the condition",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor TimeInCondition = Create(
        "SWIM019", "A condition waits for a time", "reads the time, but Swim doesn't evaluate it again when time passes",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor RepeatedHandler = Create(
        "SWIM020", "A signal handler is registered in a loop", "gets a second handler when the loop repeats, which blocks the run",
        DiagnosticSeverity.Warning);

    public static readonly DiagnosticDescriptor NoWorkflowMethod = Create(
        "SWIM021", "A run needs a workflow method", "is not a workflow method, so it can't start a run", DiagnosticSeverity.Warning);

    public static ImmutableArray<DiagnosticDescriptor> All { get; } =
    [
        Clock, NewId, Random, Timer, OtherThread, ConfigureAwait, Blocking, AsyncVoid, InputOutput, AbandonedWait,
        PoolCompletion, UnawaitedStep, SkippedCleanup, InvalidStep, StaleRace, MissingAttribute,
        WaitInHandler, ConditionWithEffect, TimeInCondition, RepeatedHandler, NoWorkflowMethod,
    ];

    private static DiagnosticDescriptor Create(
        string id, string title, string consequence, DiagnosticSeverity severity = DiagnosticSeverity.Error) =>
        new(id, title, "{0} " + consequence + ". {1}.", "Swim.Workflows", severity, isEnabledByDefault: true);
}
