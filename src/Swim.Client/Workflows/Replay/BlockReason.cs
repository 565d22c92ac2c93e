using System.Diagnostics;
using Swim.Client.Syntax;

namespace Swim.Client.Workflows.Replay;

/// <summary>
/// Explains why a run of a workflow method is blocked, with an error code, the source location and advice. A blocked run doesn't fail. It
/// keeps its state and is retried, so it continues when corrected code is deployed. Each factory method covers one cause.
/// </summary>
internal sealed record BlockReason(string Code, string Message, Exception? Cause = null)
{
    // Error: UNREADABLE_VALUE (blocked run). A stored argument, result or signal payload can't be deserialized, or has a member that was
    // renamed.
    // Remedy: Deploy a type that accepts the value, or [discard the signal](docs/guide/signals.md#handle-a-malformed-signal).
    public const string UnreadableCode = "UNREADABLE_VALUE";

    // Error: REPLAY_MISMATCH (blocked run). The method's steps differ from those that the run recorded.
    // Remedy: Revert the change, or [guard it with `Since`](docs/guide/changing-workflows.md).
    private const string MismatchCode = "REPLAY_MISMATCH";

    // Error: NOT_DETERMINISTIC (blocked run). The method used I/O, a system timer, another thread or `async void`, or awaited something
    // that no step can complete.
    // Remedy: Move I/O into a handler, and follow the [determinism rules](docs/guide/determinism.md).
    private const string EscapedCode = "NOT_DETERMINISTIC";

    // Error: WORKFLOW_STUCK (blocked run). The method blocked its thread, recursed too deeply, or computed for 10 seconds.
    // Remedy: Replace `Wait()` and `Result` with `await`, and move long computations into a handler.
    private const string StuckCode = "WORKFLOW_STUCK";

    // Error: INVALID_STEP (blocked run). A call has an invalid lambda or option, two waits are open for one signal name, a
    // [signal handler is misused](docs/guide/entities.md#handle-signals-until-a-condition-is-true), or a child workflow calls `ContinueAs`.
    // Remedy: Correct the call at the line in the message.
    private const string InvalidStepCode = "INVALID_STEP";

    // Error: NOT_AWAITED (blocked run). The method finished without awaiting a call, or without awaiting a task that has failed.
    // Remedy: [Await it](docs/guide/workflow-methods.md#await-every-call), or cancel the call with its token.
    private const string UnawaitedCode = "NOT_AWAITED";

    private const string DeployAdvice = "The run goes on when corrected code is deployed.";
    private const string AwaitAdvice = "Await only what the WorkflowContext returns: use its DelayAsync for Task.Delay, "
        + "move I/O and Task.Run into a handler, and remove ConfigureAwait(false), CancelAfter and CancelAsync.";

    private const int QuoteLengthMax = 600;

    /// <summary>Gets whether another path through the code, with other results of <c>Since</c>, might match the journal.</summary>
    public bool MayBeWrongPath => Code is not (StuckCode or EscapedCode);

    public bool IsStuck => Code == StuckCode;

    public bool IsMismatch => Code == MismatchCode;

    // Error: WORKFLOW_EXCEPTION (blocked run). The method threw an unexpected exception.
    // Remedy: Fix the bug. To fail a run on purpose, throw `TaskFailedException`.
    public static BlockReason Thrown(Exception exception, SourceLine lastSeen) => new(
        "WORKFLOW_EXCEPTION",
        $"{exception.GetType().Name} {DescribeLocation(new StackTrace(exception, true), lastSeen)}: {Quote(exception)} Deploy a fix to continue the run. "
        + "If steps ran after the exception (in a finally block or another branch), the fix must make the missed steps after those. "
        + "If a signal caused it, 'swim discard' can remove that signal. To fail a run on purpose, throw TaskFailedException.",
        exception);

    public static BlockReason ForeignThread(SourceLine lastSeen) => new(
        EscapedCode,
        $"The method went on outside of its own thread, after {lastSeen}, or a library that it calls started background work. {AwaitAdvice} "
        + "Before passing the task of a semaphore or channel to WhenAny, WhenAll or WaitAsync, wrap it in your own async method. "
        + $"Remove RunContinuationsAsynchronously, and replace ReadAllAsync with WaitToReadAsync and TryRead. {DeployAdvice}");

    public static BlockReason SystemTimer(SourceLine lastSeen) => new(
        EscapedCode,
        $"A system timer that the method started after {lastSeen} is due, but cannot be replayed. Remove the Task.Delay, CancelAfter, "
        + "timeout or timer, and deploy. To keep the time limit for new runs, use the WorkflowContext's DelayAsync, guarded by Since.");

    public static BlockReason NewSystemTimer(SourceLine lastSeen) => new(
        EscapedCode,
        $"The method started a system timer after {lastSeen}, which every replay would restart. Replace the Task.Delay, CancelAfter, "
        + $"timeout or timer with the WorkflowContext's DelayAsync or a step's timeout. {DeployAdvice}");

    public static BlockReason BusyPool(SourceLine lastSeen) => new(
        StuckCode,
        $"The method queued work after {lastSeen}, but the thread pool is too busy to start it. The run is retried automatically. "
        + "Move that work into a handler.");

    public static BlockReason NoOpenStep(SourceLine lastSeen) => new(
        EscapedCode,
        $"The method waits after {lastSeen}, but has no open step that could wake it. If it awaits a TaskCompletionSource, semaphore or "
        + $"channel, the code that should signal it has ended: check the log for its exception. {AwaitAdvice} {DeployAdvice}");

    // Error: CLEANUP_UNREACHABLE (blocked run). The run was cancelled while it awaited a task that isn't a step, so its `finally` blocks
    // can't run.
    // Remedy: [Pass the run's token](docs/guide/workflow-cancellation.md#make-other-waits-cancellable), or force the cancellation.
    public static BlockReason CleanupUnreachable(SourceLine lastSeen) => new(
        "CLEANUP_UNREACHABLE",
        $"The run was cancelled or timed out while it awaited a task that isn't a step, after {lastSeen}, so its finally blocks can't "
        + $"run. Await task.WaitAsync(wf.CancellationToken) instead. {DeployAdvice} To skip the finally blocks and only compensate, run "
        + "'swim cancel --force'.");

    public static BlockReason AsyncVoid(SourceLine lastSeen) => new(
        EscapedCode, $"An 'async void' method or lambda began {DescribeLocation(new StackTrace(true), lastSeen)}. Return a Task, and await it. {DeployAdvice}");

    public static BlockReason BlockingWait(SourceLine lastSeen) => new(
        StuckCode, $"The method blocks its thread {DescribeLocation(new StackTrace(true), lastSeen)}. Use await in place of Wait() or Result. {DeployAdvice}");

    public static BlockReason TooSlow(TimeSpan timeout, SourceLine lastSeen) => new(
        StuckCode,
        $"The method has run for {timeout.TotalSeconds} s without waiting for a step, after {lastSeen}. "
        + $"End its loop, or move long work into a handler. {DeployAdvice}");

    public static BlockReason TooDeep(SourceLine location) =>
        new(StuckCode, $"The method has nearly used up its stack at {location}. End its recursion, or write it as a loop. {DeployAdvice}");

    public static BlockReason OthersStuck(int count, BlockReason first) =>
        new(StuckCode, $"This worker does not run the method while {count} other runs of it hold a thread each. {first.Message}");

    public static BlockReason InvalidCall(Exception exception, SourceLine location) =>
        new(InvalidStepCode, $"The call at {location} cannot be made. {Quote(exception)} {DeployAdvice}", exception);

    public static BlockReason InvalidSuccessor(Exception exception, SourceLine location) =>
        new(InvalidStepCode, $"ContinueAs at {location} cannot start the next run. {Quote(exception)} {DeployAdvice}", exception);

    public static BlockReason SecondWait(Step first, SourceLine location) => new(
        InvalidStepCode,
        $"The wait for '{first.Name}' at {location} began while the one at {first.Source} is open. Cancel the first wait with a token, "
        + $"or give each wait its own name with SwimEvent.For. A handler from On also waits while WaitUntilAsync does. {DeployAdvice}");

    public static BlockReason SecondHandler(SignalHandler first, SignalHandler second) => new(
        InvalidStepCode,
        $"The handler for '{first.Name}' at {second.Source} is the second, after the one at {first.Source}. Call On once for each name, "
        + $"outside of any loop. {DeployAdvice}");

    public static BlockReason WaitInHandler(Step wait, SourceLine location) => new(
        InvalidStepCode,
        $"WaitUntilAsync at {location} was called from the handler for '{wait.Name}'. Handlers run one at a time, so no other handler could "
        + $"make the condition true. Record the signal in the method's state, and wait in the method itself. {DeployAdvice}");

    public static BlockReason ReturnInHandler(Step wait) => new(
        InvalidStepCode,
        $"The method returned while the handler for '{wait.Name}' at {wait.Source} was running. Await WaitUntilAsync before returning. "
        + $"Instead of racing it with Task.WhenAny, give it a timeout or put the other task into its condition. {DeployAdvice}");

    public static BlockReason Unawaited(Step call) => new(
        UnawaitedCode,
        $"The method finished without awaiting {call}, so that call may not do its work. Await it, or cancel it with its token. "
        + $"For work that should outlive the run, use the WorkflowContext's EnqueueAsync. {DeployAdvice}");

    public static BlockReason UnobservedFailure(Exception exception, SourceLine lastSeen) => new(
        UnawaitedCode,
        $"The method returned without awaiting a task that threw {exception.GetType().Name} "
        + $"{DescribeLocation(new StackTrace(exception, true), lastSeen)}. Await that task, even if Task.WhenAny has returned it, or "
        + $"catch the exception inside it. {DeployAdvice} The exception says: {Quote(exception)}",
        exception);

    public static BlockReason Unreadable(string what, Exception exception) =>
        new(UnreadableCode, $"{what} cannot be read: {Quote(exception)} Use a type that takes the stored value. {DeployAdvice}", exception);

    public static BlockReason Renamed(string what, Values.UnreadMember member) =>
        new(UnreadableCode, $"{what} cannot be read. {member.Explanation} {DeployAdvice}");

    public static BlockReason UnreadableSignal(RunKey run, Step wait, string eventId, Exception exception) => new(
        UnreadableCode,
        $"The result of {wait} cannot be read. {DiscardAdvice(run, wait.Name, eventId)} "
        + $"To receive it, deploy a type that accepts its payload. {Quote(exception)}",
        exception);

    // Error: WORKFLOW_TOO_LARGE, JOURNAL_TOO_LARGE (blocked run). The run has reached a [limit](docs/guide/workflow-methods.md#limits) on
    // its steps or data.
    // Remedy: Pass smaller values, or [continue as a new run](docs/guide/entities.md#continue-as-a-new-run).
    // Error: DECISION_TOO_LARGE (blocked run). The method produced too many calls or too much data at once.
    // Remedy: Start fewer steps at a time, or pass smaller arguments.
    public static BlockReason TooLarge(string what, string remedy) => new("WORKFLOW_TOO_LARGE", $"{what}. {remedy}. {DeployAdvice}");

    public static BlockReason Mismatch(string what, string method, long next) => new(
        MismatchCode,
        $"The code does not repeat what this run has done: {what}. If you have added, removed or moved steps, set Version = {next} in "
        + $"[SwimWorkflow] of {method}, put the new steps under 'if (wf.Since({next}))' and any former ones under 'else', and deploy. "
        + "Runs that have already taken the new path go on too. If only arguments have changed, set AcceptChanged in the call's options. "
        + "If you fixed an exception, don't keep the bug under 'else': skip the missed steps there, and make them after the stored ones. "
        + "If the code has not changed, take times and IDs from the WorkflowContext, and all else that varies from a step.");

    public static BlockReason ChangedDelay(Step delay) => new(
        "DELAY_CHANGED",
        $"The run has had another deadline for {delay}. If you have added or removed a delay, guard that with Since, or the run would "
        + "wait for the wrong one. If only the duration has changed, set AcceptChangedDelays.");

    public static BlockReason AmbiguousTime(SourceLine location) => new(
        InvalidStepCode,
        $"The time at {location} is -1 ms, which may be Timeout.InfiniteTimeSpan or a deadline that has just passed. "
        + $"Pass TimeSpan.MaxValue for no end, or the deadline itself. {DeployAdvice}");

    // Error: WORKER_TOO_OLD (blocked run). The run needs a newer `Version` of the method, or a newer release of Swim, than any worker has.
    // Remedy: Deploy that version or a later one.
    public static BlockReason TooOld(string method, int version, int needs) => new(
        "WORKER_TOO_OLD",
        $"This run has taken the change behind Since({needs}), or has got its state from that version, "
        + $"but {method} has Version = {version} here. "
        + $"Deploy version {needs} or later, or end the run with 'swim cancel --force'.");

    public static BlockReason InvalidSince(int requested, string method, int version, SourceLine location) => new(
        InvalidStepCode,
        requested > version
            ? $"Since({requested}) at {location} is above the version of {method}, which is {version}. "
                + $"Set Version = {requested} in its [SwimWorkflow]. {DeployAdvice}"
            : $"Since({requested}) at {location} would be true for every run, since versions begin with 1. "
                + $"Write Since({version + 1L}), and set Version = {version + 1L} in [SwimWorkflow] of {method}. {DeployAdvice}");

    /// <summary>Returns this reason with the command that discards the signal whose handler was running. The command comes first.</summary>
    public BlockReason InHandlerOf(RunKey run, Step wait) =>
        this with { Message = $"{SignalHandlerBlock.Describe(wait.Name)} {DiscardAdvice(run, wait.Name, wait.EventId)} {Message}" };

    private static string DiscardAdvice(RunKey run, string name, string eventId) =>
        $"To continue without this signal, run `swim discard {run.WorkflowId}{ShellText.NamespaceOption(run.Namespace)} "
        + $"{ShellText.Arguments(name, eventId)}`.";

    private static string DescribeLocation(StackTrace stack, SourceLine lastSeen) =>
        SourceLine.Of(stack) is { } line ? $"at {line}" : $"after {lastSeen}";

    private static string Quote(Exception exception) => RunLimits.Truncate(exception.Message, QuoteLengthMax);
}
