using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.State;
using Swim.Core.Workflows;

namespace Swim.Core.Scheduling;

/// <summary>
/// Validates the commands that a workflow method returns in one decision, before they are appended to its journal. It also builds the
/// definitions of the child workflows that the decision's calls will start. <c>DecisionCoordinator</c> creates one instance for each
/// decision.
/// </summary>
internal sealed class DecisionValidator(
    CellStore store, StepDefinitionCache definitions, WorkflowCells root, DecisionRequest request, DecisionAnswer answer)
{
    public const string Invalid = "INVALID_DECISION";
    public const string TooLarge = "JOURNAL_TOO_LARGE";
    public const string TooLargeRemedy = "Use ContinueAs to continue in a new run.";

    private readonly Journal _journal = root.Method!.Journal;

    // The steps (calls and waits) that this decision's inputs complete, or that its commands have cancelled so far.
    private readonly HashSet<int> _closedSteps = [.. request.Inputs.Select(static input => input.Step)];
    private readonly Dictionary<string, int> _newWaitsByName = [];

    // The child's definition for each document of the response. It is empty until a command has used that document.
    private readonly byte[][] _childDefinitions = [.. answer.Documents.Select(static _ => Array.Empty<byte>())];

    // The tools that each call's document may use although the submitter has no grant for them.
    private readonly Dictionary<int, IReadOnlyList<string>> _delegatedByDocument = [];
    private int _openedSteps;

    /// <summary>The decision to store. Read it only after <see cref="Validate"/> has returned null.</summary>
    public StoredDecision Stored => new(
        new Decision(request.Id, request.TimeMs, StoredInputs, [.. answer.Commands.Select(WithDelegation)])
        {
            Version = answer.Version,
            MinVersion = answer.MinVersion,
            Sensitive = SensitivePaths.Union(_journal.Sensitive, answer.Sensitive) == _journal.Sensitive ? "" : answer.Sensitive,
            CompensatesAbandoned = answer.CompensatesAbandoned && request is { MayIsolate: true, After: 0 },
            IsolatesSignals = answer.IsolatesSignals && !_journal.IsolatesSignals,
        },
        _childDefinitions)
    {
        MessagePrefix = answer.Commands.Any(static command => command.Kind == CommandKind.Send) ? root.Created.Value : 0,
    };

    // A worker that ignored the times has decided without them, so its replay must not get them.
    private IReadOnlyList<DecisionInput> StoredInputs =>
        answer.UsedInputTimes ? request.Inputs : [.. request.Inputs.Select(static input => input with { AtMs = 0 })];

    /// <summary>Returns the failure for the first invalid command, or null if the decision is valid.</summary>
    public TaskFailure? Validate()
    {
        // An older worker wouldn't report that a signal's handler has succeeded, so the handler's steps would be compensated.
        if (_journal.IsolatesSignals && !answer.IsolatesSignals)
            return new("WORKER_TOO_OLD", "This run isolates its signals, which needs a worker with Swim 0.8 or later.", false);
        if (answer.IsolatesSignals && !request.MayIsolate) return new(Invalid, "This run can't isolate its signals.", false);
        for (var index = 0; index < answer.Commands.Count; index++)
        {
            var command = answer.Commands[index];
            var location = command.Source.Length > 0 ? $" at {command.Source}" : "";
            if (command.OpensStep && command.Step > root.WithReserve(JournalLimits.StepsMax))
                return new(TooLarge, $"The run would exceed {JournalLimits.StepsMax} calls and waits{location}. {TooLargeRemedy}", false);
            if (command.Kind == CommandKind.Continue && root.Lineage is not null)
                return new("INVALID_STEP", $"ContinueAs{location} is in a child workflow. Return, and let the parent call it again.",
                    false);
            if (ValidateCommand(command, commandsAfter: answer.Commands.Count - 1 - index) is { } error)
                return new(Invalid, $"The {EnumName.Lower(command.Kind)}{location} {error}.", false);
        }

        return null;
    }

    // Returns the rest of a sentence that says what is wrong with the command, or null if it is valid.
    private string? ValidateCommand(DecisionCommand command, int commandsAfter)
    {
        if (command.OpensStep && command.Step != _journal.Steps.Count + ++_openedSteps)
            return $"must be step {_journal.Steps.Count + _openedSteps}";
        if (command.EndsRun && commandsAfter > 0) return "must be the last command";
        if (command.Kind == CommandKind.Cancel) _closedSteps.Add(command.Step);
        var bytesMax = command.Kind switch
        {
            CommandKind.Status => JournalLimits.StatusBytesMax,
            CommandKind.Reply => JournalLimits.ReplyBytesMax,
            _ => WorkflowLimits.ResultBytesMax,
        };
        return command.Kind switch
        {
            _ when command.Json.Length > bytesMax =>
                $"has {command.Json.Length} bytes, and {bytesMax} are allowed: pass large data by reference",
            _ when command.RequestStep != 0 && !HasEvent(command.RequestStep) =>
                $"serves step {command.RequestStep}, which has received no signal",
            not CommandKind.Send when command.Outgoing is not null => "must not have a message",
            CommandKind.Call => ValidateCall(command.Document),
            CommandKind.Send => ValidateMessage(command),
            CommandKind.Wait => ValidateWait(command),
            CommandKind.Unused when !request.MayIsolate || !answer.Commands[^1].EndsRun =>
                "call can be compensated only as the method finishes, in a run that has started with Swim 0.8 or later",
            CommandKind.Return when command.Json.IsEmpty => "has no value",
            CommandKind.Reply when command.Json.IsEmpty == (command.Code.Length == 0) => "must have either a value or an error code",
            CommandKind.Reply when !HasEvent(command.Step) => $"names step {command.Step}, which has received no signal",
            CommandKind.Continue when commandsAfter != 1 || !answer.ContinuesAsNew => "must directly precede the return",
            CommandKind.Continue => ValidateSuccessor(command.Document),
            CommandKind.Cancelled when root.Phase == WorkflowPhase.Active && !_journal.IsCancelled
                && request.Inputs.All(static input => input.Kind != InputKind.Cancelled) =>
                "end is only for a run that was cancelled: throw TaskFailedException instead",
            _ => null,
        };
    }

    private DecisionCommand WithDelegation(DecisionCommand command) =>
        command.Kind == CommandKind.Call && _delegatedByDocument.TryGetValue(command.Document, out var delegated)
            ? command with { Delegated = delegated }
            : command;

    private bool HasEvent(int step) =>
        _journal.FindStep(step)?.HasEvent == true || request.Inputs.Any(input => input.Kind == InputKind.Event && input.Step == step);

    private string? ValidateSuccessor(int document)
    {
        if (document >= _childDefinitions.Length) return "has no document";
        if (_childDefinitions[document].Length > 0) return "must not share its document with a call";
        var body = store.ParseDefinition(answer.Documents[document]);
        store.Budget.Spend(TurnBudget.EvaluationCost);
        if (body is not { Kind: WorkflowKind.Method, Tasks: [{ Compensation: null }] }) return "must run one workflow method";

        // Continuing as the same method needs no grant, because another method's grants may have started this run.
        var task = root.Method!.Task;
        IReadOnlyList<string> delegated = [.. Delegation.For(root, answer.Grants, body).Where(tool => tool != task.Tool)];
        if (ReturnedWorkflowStarter.Validate(root, root, task, body, [.. delegated, task.Tool]) is { } reason) return reason;
        _childDefinitions[document] = StepDefinitionCache.OfSuccessor(root, body);
        return store.ParseDefinition(_childDefinitions[document]) is null ? "has a document that cannot be run" : null;
    }

    private string? ValidateMessage(DecisionCommand send)
    {
        if (send.Outgoing is not { } message) return "has no message";
        if (message.HasSignal && send.Json.Length > SignalCommand.PayloadBytesMax)
            return $"has a payload of {send.Json.Length} bytes, and {SignalCommand.PayloadBytesMax} are allowed";
        if (!message.StartsWorkflow) return null;
        store.Budget.Spend(TurnBudget.EvaluationCost);
        if (store.ParseDefinition(message.Definition.ToArray()) is not { Group: null } started)
            return "starts a workflow that cannot be read by this version";
        var delegated = Delegation.For(root, answer.Grants, started);
        return ReturnedWorkflowStarter.ValidatePermissions(root.Root!, started, delegated);
    }

    private string? ValidateWait(DecisionCommand wait)
    {
        if (wait.Name.Length == 0) return null;
        var earlier = _newWaitsByName.TryGetValue(wait.Name, out var step) ? step : _journal.Inbox.WaitFor(wait.Name)?.Number;
        _newWaitsByName[wait.Name] = wait.Step;
        return earlier is { } open && !_closedSteps.Contains(open)
            ? $"is a second one for '{wait.Name}': keep the first, or cancel it"
            : null;
    }

    private string? ValidateCall(int document)
    {
        if (document >= _childDefinitions.Length) return "has no document";
        if (_childDefinitions[document].Length > 0) return null;
        var task = root.Method!.Task;
        var body = store.ParseDefinition(answer.Documents[document]);
        store.Budget.Spend(TurnBudget.EvaluationCost);
        var delegated = Delegation.For(root, answer.Grants, body);
        if (ReturnedWorkflowStarter.Validate(root.Root!, root, task, body, delegated) is { } reason) return reason;
        if (delegated.Count > 0) _delegatedByDocument[document] = delegated;
        if (body is not
            {
                Tasks: [{ Flow: { When: null, Until: null } }
            and ({ IsControl: false } or { Flow.Body.Group.Kind: GroupKind.Run })]
            })
            return "must run one tool or workflow";
        _childDefinitions[document] = definitions.OfCall(root, answer.Documents[document], body);
        return store.ParseDefinition(_childDefinitions[document]) is null ? "has a document that cannot be run as a step" : null;
    }
}
