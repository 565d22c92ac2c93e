using System.Text;
using System.Text.RegularExpressions;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers;
using Swim.Client.Values;
using Swim.Client.Workflows.Replay;
using Swim.V1;
using CommandKind = Swim.V1.DecisionCommand.Types.Kind;
using InputKind = Swim.V1.DecisionInput.Types.Kind;
using StepArgumentJson = Swim.Core.Workflows.StepArgumentJson;
using WorkerTool = Swim.Client.Syntax.WorkerTool;

namespace Swim.Testing.Replay;

/// <summary>
/// Checks that the new code can read the stored values of one run, for <c>SwimReplay</c>. It finds problems that the replay itself doesn't
/// detect, such as a renamed property that would block the run. If the same type wrote a value, every unread member is reported.
/// Otherwise the code may read only a part on purpose, so only an apparent rename is reported.
/// </summary>
internal sealed partial class StoredDataCheck
{
    private readonly ReplayTrace _trace;
    private readonly KnownHandlers _handlers;
    private readonly ValueCheck _values;
    private readonly PendingWork _pending;
    private readonly string _arguments;
    private readonly Dictionary<int, DecisionCommand> _calls = [];
    private readonly Dictionary<int, string> _results;

    public StoredDataCheck(JournalFile journal, ReplayTrace trace, KnownHandlers handlers, ValueCheck values)
    {
        (_trace, _handlers, _values, _pending) = (trace, handlers, values, journal.Pending ?? new());
        _arguments = journal.Decisions is [{ Inputs: [var started, ..] }, ..] ? started.Json : _pending.ArgumentsJson;
        _results = new(_pending.Results);
        foreach (var decision in journal.Decisions)
        {
            foreach (var call in decision.Commands.Where(static command => command.Kind == CommandKind.Call)) _calls[call.Step] = call;
            foreach (var input in decision.Inputs.Where(static candidate => candidate.Kind is InputKind.Succeeded or InputKind.Event))
                _results[input.Step] = input.Json;
        }
    }

    /// <summary>Checks the arguments, results and signals that the method has already received.</summary>
    public IEnumerable<ValueProblem> CheckReceived(Handler method)
    {
        var minEvidence = _pending.StartedByDocument ? RenameEvidence.Weak : RenameEvidence.None;
        var argumentProblems = _arguments.Length == 0
            ? []
            : _values.CheckArguments(_arguments, method, minEvidence, $"the arguments of {method.Origin}");
        return argumentProblems.Concat(_trace.Steps.Where(static step => step.Completion.IsCompletedSuccessfully).SelectMany(CheckResult));
    }

    /// <summary>Checks the unfinished calls, and the signals that the method hasn't received yet.</summary>
    public IEnumerable<ValueProblem> CheckOpen(Handler method, IReadOnlyCollection<string> ignored)
    {
        var types = new SignalTypeFinder(method.Source!.Owner.Type, _trace.Steps);
        return _trace.Steps.Where(static step => step.IsCall && !step.Completion.IsCompleted)
            .SelectMany(step => _results.ContainsKey(step.Number) ? CheckResult(step) : CheckArguments(step))
            .Concat(_pending.Signals
                .SelectMany(signal => signal.Json.Length > 0 ? CheckSignal(signal, types) : ReportOversizedSignal(signal, ignored)));
    }

    /// <summary>
    /// Checks the compensations, and the tasks of running flows. After a complete replay (<c>isReplayed</c>), the handler of every
    /// compensation must be known.
    /// </summary>
    public IEnumerable<ValueProblem> CheckTasks(bool isReplayed, IReadOnlyCollection<string> ignored) =>
        _pending.Tasks.Where(task => !ignored.Contains(task.Tool)).SelectMany(task => CheckTask(task, isReplayed));

    // A journal file that was downloaded from a node before version 0.7 lacks the payloads that are larger than 1 KiB.
    private static List<ValueProblem> ReportOversizedSignal(PendingSignal signal, IReadOnlyCollection<string> ignored)
    {
        var name = signal.Name.Split(SubjectNames.Separator)[0];
        var message = $"The unreceived signal '{signal.Name}' has no payload in this file. Write the file again with "
            + $"'swim journal --pending'. If the signal's type is unchanged, add \"{name}\" to Ignored.";
        return ignored.Contains(name) ? [] : [new(SwimReplay.NotChecked, name, message)];
    }

    private static string ArgumentsIn(string input) => Encoding.UTF8.GetString(StepArgumentJson.Of(Encoding.UTF8.GetBytes(input)).Span);

    [GeneratedRegex(@"\$OUTPUT\[swim-step\]\['(?<member>\w+)'\]")]
    private static partial Regex ResultReference();

    private List<ValueProblem> CheckResult(Step step)
    {
        // A result that the replay has received was already deserialized, so it needs checking only for unread members of objects.
        if (!_results.TryGetValue(step.Number, out var result)) return [];
        if (step.Completion.IsCompleted && !result.Contains('{', StringComparison.Ordinal)) return [];
        var isSameType = step.IsCall && _handlers.Find(step.Name, _trace) is { } handler && handler.Output == step.ResultType
            && (_handlers.IsRegistered(step.Name) || !handler.Method.IsAbstract);
        var minEvidence = isSameType ? RenameEvidence.None : step.MinRenameEvidence;
        return _values.CheckValue(result, step.ResultType, minEvidence, $"the result of {step}");
    }

    private IEnumerable<ValueProblem> CheckArguments(Step step)
    {
        // A child workflow is checked as a separate run.
        if (!_calls.TryGetValue(step.Number, out var call)) return [];
        if (_handlers.Find(call.Name, _trace) is not { Declared.IsWorkflow: false } handler) return [];
        // A problem that a new call has too isn't caused by the change. Either the code passes more than the handler needs, or the real
        // handler has other types.
        var preexisting = Check(step.InputJson).Where(problem => problem.Code == ValueCheck.Unread || !_handlers.IsRegistered(call.Name));
        return Check(call.Json).ExceptBy(preexisting.Select(static problem => problem.Subject), static problem => problem.Subject);

        List<ValueProblem> Check(string input) =>
            _values.CheckArguments(ArgumentsIn(input), handler, RenameEvidence.None, $"the arguments of {step}");
    }

    // If a name is used with several types, it is enough that one of them fits.
    private List<ValueProblem> CheckSignal(PendingSignal signal, SignalTypeFinder types) => types.Of(signal.Name)
        .Select(type => _values.CheckValue(signal.Json, type, RenameEvidence.Weak, $"the unreceived signal '{signal.Name}'"))
        .MinBy(static problems => problems.Count) ?? [];

    private IEnumerable<ValueProblem> CheckTask(PendingTask task, bool isReplayed)
    {
        if (!WorkerTool.Is(task.Tool) || !_calls.TryGetValue(task.Step, out var call)) return [];
        var description =
            $"the {(task.InFlow ? "task" : "compensation")} {task.Tool} of {Step.Describe(isCall: true, call.Name, call.Source)}";
        if (_handlers.Find(task.Tool, _trace) is not { } handler)
        {
            var message = $"No handler would run {description}. Keep the name in the handler's Aliases, or add its class with AddTasks. "
                + "If another application serves it, put the name into Ignored.";
            return (isReplayed && !task.InFlow) || _handlers.HasPoolOf(task.Tool) ? [new("UNKNOWN_TASK", task.Tool, message)] : [];
        }

        var location = $"the arguments of {description}";
        var problems = _values.CheckArgumentNames(task.ArgumentsJson, handler, location);
        if (task.InFlow) return problems;
        if (CompensationArguments.Resolve(task.ArgumentsJson, call.Json, _results.GetValueOrDefault(task.Step)) is not { } arguments)
            return problems.Concat(CheckResultReferences(task, call, location));
        // A compensation may receive an object of a derived type, which has more members than its parameter.
        return _handlers.IsRegistered(task.Tool) || _values.CanRead(handler)
            ? problems.Concat(_values.CheckArguments(arguments, handler, RenameEvidence.Weak, location))
            : problems;
    }

    // The step has no result yet. The new handler will produce it, so it must still have the members that the stored compensation refers
    // to.
    private IEnumerable<ValueProblem> CheckResultReferences(PendingTask task, DecisionCommand call, string location) =>
        from reference in ResultReference().Matches(task.ArgumentsJson)
        let member = reference.Groups["member"].Value
        where _handlers.Find(call.Name, _trace)?.Output is { } result && _values.IsMissingMember(result, member)
        select new ValueProblem(
            ValueCheck.Unreadable, location, $"The result no longer has the member '{member}', which {location} need. Keep that member.");
}
