using System.Diagnostics;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Explains why a run of a workflow method is blocked, with an error code, the source location and advice. A blocked run doesn't fail. It
/// keeps its state and is retried, so it continues when corrected code is deployed. Each factory method covers one cause.
/// </summary>
internal sealed record Blockage(string Code, string Message, Exception? Cause = null)
{
    public const string UnreadableCode = "UNREADABLE_VALUE";

    private const string Differs = "REPLAY_MISMATCH";
    private const string Escaped = "NOT_DETERMINISTIC";
    private const string Stuck = "WORKFLOW_STUCK";
    private const string Invalid = "INVALID_STEP";
    private const string Deploy = "The run goes on when corrected code is deployed.";
    private const string AwaitSteps = "Await only what the WorkflowContext returns: use its DelayAsync for Task.Delay, "
        + "move I/O and Task.Run into a handler, and remove ConfigureAwait(false), CancelAfter and CancelAsync.";

    private const int QuoteLengthMax = 600;

    /// <summary>Gets whether another path through the code, with other results of <c>Since</c>, might match the journal.</summary>
    public bool MayBeOfWrongPath => Code is not (Stuck or Escaped);

    public bool IsStuck => Code == Stuck;

    public static Blockage Thrown(Exception fault, SourceLine last) => new(
        "WORKFLOW_EXCEPTION",
        $"{fault.GetType().Name} {PlaceOf(new StackTrace(fault, true), last)}: {Quote(fault)} Deploy a fix to continue the run. "
        + "If steps ran after the exception (in a finally block or another branch), the fix must make the missed steps after those. "
        + "If a signal caused it, 'swim discard' can remove that signal. To fail a run on purpose, throw TaskFailedException.",
        fault);

    public static Blockage ForeignThread(SourceLine last) => new(
        Escaped,
        $"The method went on outside of its own thread, after {last}, or a library that it calls started background work. {AwaitSteps} "
        + "Before passing the task of a semaphore or channel to WhenAny, WhenAll or WaitAsync, wrap it in your own async method. "
        + $"Remove RunContinuationsAsynchronously, and replace ReadAllAsync with WaitToReadAsync and TryRead. {Deploy}");

    public static Blockage SystemTimer(SourceLine last) => new(
        Escaped,
        $"A system timer that the method started after {last} is due, but cannot be replayed. Remove the Task.Delay, CancelAfter, "
        + "timeout or timer, and deploy. To keep the time limit for new runs, use the WorkflowContext's DelayAsync, guarded by Since.");

    public static Blockage BusyPool(SourceLine last) => new(
        Stuck,
        $"The method queued work after {last}, but the thread pool is too busy to start it. The run is retried automatically. "
        + "Move that work into a handler.");

    public static Blockage NothingOpen(SourceLine last) => new(
        Escaped,
        $"The method waits after {last}, but has no open step that could wake it. If it awaits a TaskCompletionSource, semaphore or "
        + $"channel, the code that should signal it has ended: check the log for its exception. {AwaitSteps} {Deploy}");

    public static Blockage AsyncVoid(SourceLine last) => new(
        Escaped, $"An 'async void' method or lambda began {PlaceOf(new StackTrace(true), last)}. Return a Task, and await it. {Deploy}");

    public static Blockage BlockingWait(SourceLine last) => new(
        Stuck, $"The method blocks its thread {PlaceOf(new StackTrace(true), last)}. Use await in place of Wait() or Result. {Deploy}");

    public static Blockage TooSlow(TimeSpan patience, SourceLine last) => new(
        Stuck,
        $"The method has run for {patience.TotalSeconds} s without waiting for a step, after {last}. "
        + $"End its loop, or move long work into a handler. {Deploy}");

    public static Blockage TooDeep(SourceLine at) =>
        new(Stuck, $"The method has nearly used up its stack at {at}. End its recursion, or write it as a loop. {Deploy}");

    public static Blockage OthersStuck(int count, Blockage first) =>
        new(Stuck, $"This worker does not run the method while {count} other runs of it hold a thread each. {first.Message}");

    public static Blockage InvalidCall(Exception fault, SourceLine at) =>
        new(Invalid, $"The call at {at} cannot be made. {Quote(fault)} {Deploy}", fault);

    public static Blockage InvalidSuccessor(Exception fault, SourceLine at) =>
        new(Invalid, $"ContinueAs at {at} cannot start the next run. {Quote(fault)} {Deploy}", fault);

    public static Blockage SecondWait(Step first, SourceLine at) => new(
        Invalid,
        $"The wait for '{first.Name}' at {at} began while the one at {first.Source} is open. Cancel the first wait with a token, "
        + $"or give each wait its own name with SwimEvent.For. A handler from On also waits while WaitUntilAsync does. {Deploy}");

    public static Blockage SecondHandler(SignalHandler first, SignalHandler second) => new(
        Invalid,
        $"The handler for '{first.Name}' at {second.Source} is the second, after the one at {first.Source}. Call On once for each name, "
        + $"outside of any loop. {Deploy}");

    public static Blockage WaitInHandler(Step wait, SourceLine at) => new(
        Invalid,
        $"WaitUntilAsync at {at} was called from the handler for '{wait.Name}'. Handlers run one at a time, so no other handler could "
        + $"make the condition true. Record the signal in the method's state, and wait in the method itself. {Deploy}");

    public static Blockage ReturnInHandler(Step wait) => new(
        Invalid,
        $"The method returned while the handler for '{wait.Name}' at {wait.Source} was running. Await WaitUntilAsync before returning. "
        + $"Instead of racing it with Task.WhenAny, give it a timeout or put the other task into its condition. {Deploy}");

    public static Blockage Unreadable(string what, Exception fault) =>
        new(UnreadableCode, $"{what} cannot be read: {Quote(fault)} Use a type that takes the stored value. {Deploy}", fault);

    public static Blockage UnreadableSignal(RunKey run, Step wait, string eventId, Exception fault) => new(
        UnreadableCode,
        $"The result of {wait} cannot be read. To continue without this signal, run `swim discard {run.WorkflowId}"
        + $"{ShellText.NamespaceOption(run.Namespace)} {ShellText.Arguments(wait.Name, eventId)}`. "
        + $"To receive it, deploy a type that accepts its payload. {Quote(fault)}",
        fault);

    public static Blockage TooLarge(string what, string remedy) => new("WORKFLOW_TOO_LARGE", $"{what}. {remedy}. {Deploy}");

    public static Blockage Mismatch(string what, string method, long next) => new(
        Differs,
        $"The code does not repeat what this run has done: {what}. If you have added, removed or moved steps, set Version = {next} in "
        + $"[SwimWorkflow] of {method}, put the new steps under 'if (wf.Since({next}))' and any former ones under 'else', and deploy. "
        + "Runs that have already taken the new path go on too. If only arguments have changed, set AcceptChanged in the call's options. "
        + "If you fixed an exception, don't keep the bug under 'else': skip the missed steps there, and make them after the stored ones. "
        + "If the code has not changed, take times and IDs from the WorkflowContext, and all else that varies from a step.");

    public static Blockage ChangedDelay(Step delay) => new(
        "DELAY_CHANGED",
        $"The run has had another deadline for {delay}. If you have added or removed a delay, guard that with Since, or the run would "
        + "wait for the wrong one. If only the duration has changed, set AcceptChangedDelays.");

    public static Blockage AmbiguousTime(SourceLine at) => new(
        Invalid,
        $"The time at {at} is -1 ms, which may be Timeout.InfiniteTimeSpan or a deadline that has just passed. "
        + $"Pass TimeSpan.MaxValue for no end, or the deadline itself. {Deploy}");

    public static Blockage TooOld(string method, int version, int needs) => new(
        "WORKER_TOO_OLD",
        $"This run has taken the change behind Since({needs}), but {method} has Version = {version} here. "
        + $"Deploy version {needs} or later, or end the run with 'swim cancel --force'.");

    public static Blockage InvalidSince(int asked, string method, int version, SourceLine at) => new(
        Invalid,
        asked > version
            ? $"Since({asked}) at {at} is above the version of {method}, which is {version}. "
                + $"Set Version = {asked} in its [SwimWorkflow]. {Deploy}"
            : $"Since({asked}) at {at} would be true for every run, since versions begin with 1. "
                + $"Write Since({version + 1L}), and set Version = {version + 1L} in [SwimWorkflow] of {method}. {Deploy}");

    private static string PlaceOf(StackTrace stack, SourceLine last) => SourceLine.Of(stack) is { } line ? $"at {line}" : $"after {last}";

    private static string Quote(Exception fault) => RunLimits.Cut(fault.Message, QuoteLengthMax);
}
